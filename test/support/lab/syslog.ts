/**
 * Gives lab members the real `logger` instead of the fake, so that its limits apply. Each member has its own /dev, so
 * no message reaches this machine's syslog.
 */
import type { Lab } from '../../tools/lab/lab.ts';

const LOG_FILE = '/run/syslog';
/** Binds the socket before it forks, so that no message is lost after the command has returned. */
const LISTENER = String.raw`
import os, socket, sys
log = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
log.bind("/dev/log")
file = open(sys.argv[1], "wb", buffering=0)
if os.fork(): sys.exit()
os.setsid()
os.closerange(0, 3)
while True: file.write(log.recv(65536).rstrip(b"\0\n") + b"\n")
`;
const HEADER = /^<\d+>\w+ +\d+ [\d:]+ lockstep-member: /;

/** Call it after `lab.scenario` or `lab.reset`, which end the listener. */
export async function startSyslog(lab: Lab, member: string): Promise<void> {
  await lab.must(member, 'ln -sf /opt/host/usr/bin/logger /usr/bin/logger && rm -f /dev/log');
  const { code, stderr } = await lab.exec(member, ['python3', '-c', LISTENER, LOG_FILE]);
  if (code !== 0) throw new Error(`${member}: cannot listen on /dev/log: ${stderr}`);
}

/** Returns the messages of `lockstep-member`. A marker that is sent last shows that all earlier ones have arrived. */
export async function readMemberLog(lab: Lab, member: string): Promise<readonly string[]> {
  const marker = crypto.randomUUID();
  await lab.must(member, `logger -t lab ${marker}`);
  const hasMarker = async (): Promise<boolean> => (await lab.sh(member, `grep -q ${marker} ${LOG_FILE}`)).code === 0;
  await lab.waitUntil(`the syslog of ${member} is complete`, hasMarker);
  const lines = (await lab.must(member, `cat ${LOG_FILE}`)).split('\n');
  return lines.filter((line) => HEADER.test(line)).map((line) => line.replace(HEADER, ''));
}
