"""`snap get`, `set` and `unset` for system settings. The lab uses them to block snap store access."""
import json
import os

from answer import Answer, fail, snap_fail, table

PATH = "/lab/state/settings.json"


class Settings:
    def all(self):
        if not os.path.exists(PATH):
            return {}
        with open(PATH, encoding="utf-8") as file:
            return json.load(file)

    def store_is_blocked(self):
        return self.all().get("store.access") == "offline"

    def get(self, names):
        key, settings = "".join(names[1:2]), self.all()
        if names[:1] == ["lxd"]:
            return snap_fail(f'snap "lxd" has no "{key.split(".")[0]}" configuration option')
        below = [(name, value) for name, value in settings.items() if name.startswith(f"{key}.")]
        if key in settings:
            return Answer(out=f"{settings[key]}\n")
        return Answer(out=table([("Key", "Value"), *below])) if below else snap_fail(f'snap "core" has no "{key}" configuration option')

    def set(self, names):
        pairs = dict((pair.split("=", 1) + [""])[:2] for pair in names[1:])
        if pairs.get("store.access", "") not in ("", "offline"):
            return fail("error: cannot perform the following tasks:\n- Run configure hook of \"core\" snap (store access can only be set to 'offline')")
        return self.save({**self.all(), **pairs})

    def unset(self, names):
        return self.save({key: value for key, value in self.all().items() if key not in names[1:]})

    def save(self, settings):
        with open(f"{PATH}.new", "w", encoding="utf-8") as file:
            json.dump({key: value for key, value in settings.items() if value}, file)
        os.replace(f"{PATH}.new", PATH)
        return Answer()
