# Fish completion for lockstep. To load it: lockstep completion fish | source

function __lockstep_complete
    set -l words (commandline --current-process --tokenize --cut-at-cursor)
    set -l current (commandline --current-token --cut-at-cursor)
    set -e words[1]
    set -l lines (command lockstep __complete $words "$current" 2>/dev/null)
    # For --option=value, fish expects each candidate to repeat the option.
    set -l option (string match --regex -- '^--[a-z-]+=' "$current")
    set -l value (string replace --regex -- '^--[a-z-]+=' '' "$current")
    switch "$lines[1]"
        case :files
            set lines (__fish_complete_path "$value")
        case :directories
            set lines (__fish_complete_directories "$value")
    end
    for line in $lines
        printf '%s\n' "$option$line"
    end
end

complete --command lockstep --no-files --arguments '(__lockstep_complete)'
