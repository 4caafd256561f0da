# Downloads that an operator can cancel.
. lib/apt.sh

# await_download PID: waits until the process exits, and sets $download_exit_code. If the file `cancel`
# appears, the download is killed.
await_download() {
  while kill -0 "$1" 2>/dev/null; do
    if [ -e "$STAGING_DIR/cancel" ]; then
      kill "$1"
      wait "$1"
      refused reason=cancelled
    fi
    sleep 0.2
  done
  wait "$1"
  download_exit_code=$?
}

# run_apt ARGUMENT...: exec_apt as a download.
run_apt() {
  exec_apt "$@" &
  await_download $!
  return "$download_exit_code"
}
