/** The registry of `/lxd` subcommands, in the order in which help lists them. */
import type { Command } from '../src/app/parser/command-definition.ts';
import { abort } from './abort.ts';
import { approve } from './approve.ts';
import { check } from './check.ts';
import { doctor } from './doctor.ts';
import { explain } from './explain.ts';
import { help } from './help.ts';
import { evacuate } from './evacuate.ts';
import { reboot } from './reboot.ts';
import { restore } from './restore.ts';
import { hold } from './hold.ts';
import { incident } from './incident.ts';
import { instances } from './instances.ts';
import { logs } from './logs.ts';
import { members } from './members.ts';
import { operations } from './operations.ts';
import { okToStop } from './ok-to-stop.ts';
import { recover } from './recover.ts';
import { recoverQuorum } from './recover-quorum.ts';
import { renewCertificate } from './renew-certificate.ts';
import { remove } from './remove.ts';
import { restart } from './restart.ts';
import { resume } from './resume.ts';
import { resync } from './resync.ts';
import { reject } from './reject.ts';
import { runs } from './runs.ts';
import { status } from './status.ts';
import { timeline } from './timeline.ts';
import { unhold } from './unhold.ts';
import { updateHosts } from './update-hosts.ts';
import { upgrade } from './upgrade.ts';
import { version } from './version.ts';
import { wait } from './wait.ts';
import { warnings } from './warnings.ts';
import { watch } from './watch.ts';
import { whoami } from './whoami.ts';

export const COMMANDS: readonly Command[] = [
  status,
  explain,
  members,
  logs,
  instances,
  warnings,
  operations,
  check,
  okToStop,
  recover,
  approve,
  reject,
  abort,
  resume,
  wait,
  upgrade,
  restart,
  hold,
  unhold,
  evacuate,
  restore,
  reboot,
  updateHosts,
  resync,
  renewCertificate,
  remove,
  recoverQuorum,
  runs,
  incident,
  timeline,
  watch,
  doctor,
  whoami,
  version,
  help,
];
