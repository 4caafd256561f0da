/** Whose API is down while a plan runs, and about how long. */
import type { OutageSays } from '../../domain/says/plan.ts';
import { listAll, verb } from '../grammar.ts';
import { laterWords } from '../later.ts';
import { buildName } from './build.ts';

export function outageWords(outage: OutageSays): string {
  switch (outage.code) {
    case 'none':
      return 'Nothing is stopped or started: only the patch file of that run goes.';
    case 'patched':
      return `Nothing is stopped. The API of ${listAll(outage.down)} is down already; all members come back about 15 s after the patch on ${outage.by}.`;
    case 'without-dead':
      return `Nothing is stopped. The API of ${listAll(outage.down)} is down already; it comes back within about a minute after the patch. ${outage.dead} stays away.`;
    case 'restarted': {
      const running = `The API of ${listAll(outage.all)} comes back about 10 s after all members were started together.`;
      if (outage.serving.length === 0) return `Nobody serves now. ${running}`;
      return `The API of ${listAll(outage.serving)}, up now, goes down for about a minute and for as long as running operations take. ${running}`;
    }
    case 'live': {
      const stays = `Nothing is stopped. ${serveOn(outage.serving)}; the statement runs on ${outage.writer}.`;
      if (outage.back.length === 0) return stays;
      return `${stays} The API of ${listAll(outage.back)} comes back within a minute after it.`;
    }
    case 'moved':
      return movedWords(outage);
    case 'upgraded': {
      const { members, to } = outage;
      const order = members.length > 1 ? 'first one member alone, then all others at once' : 'on one member';
      return `LXD on ${listAll(members)} is replaced by ${buildName(to)}, ${order}. While they change, no member serves: about 20 to 60 s.`;
    }
    default:
      return laterWords(outage);
  }
}

function movedWords({ members, to, isPatched, serving }: Extract<OutageSays, { readonly code: 'moved' }>): string {
  const together = members.length === 1 ? '' : ', all at the same time';
  const back = isPatched ? 'about 15 s after the patch that follows' : 'a few seconds after the last one is refreshed';
  const others = serving.length === 0 ? '' : ` ${serveOn(serving)}.`;
  return `LXD on ${listAll(members)} is replaced by ${buildName(to)}${together}: its API there is away while snapd works (under a minute; up to 6 minutes for a daemon that does not end by itself), and comes back ${back}.${others}`;
}

function serveOn(members: readonly string[]): string {
  return `${listAll(members)} ${verb(members.length, 'serves', 'serve')} on`;
}
