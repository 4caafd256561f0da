/**
 * The static style sheet and script of the HTML report, and the Content Security Policy that allows only that script.
 */
import { sha256 } from '../domain/common/canonical-json.ts';

export const PAGE_STYLE = `
:root{color-scheme:light dark;--page:#fff;--ink:#1b1f24;--faint:#57606a;--line:#d5dbe1;--soft:#f4f6f8;--link:#0b5394;--bad:#b03a00;--good:#00694a}
@media (prefers-color-scheme:dark){:root{--page:#0f141a;--ink:#e8edf2;--faint:#9aa5b1;--line:#2a333d;--soft:#182029;--link:#79b8ff;--bad:#ff8f52;--good:#5fd6ac}}
*{box-sizing:border-box}
body{margin:0 auto;max-width:84rem;padding:1rem 1.5rem 3rem;background:var(--page);color:var(--ink);font:15px/1.45 system-ui,'Segoe UI','DejaVu Sans',sans-serif;overflow-wrap:break-word}
h1{font-size:1.35rem;line-height:1.25;margin:.5rem 0;overflow-wrap:anywhere}h2{font-size:1.15rem;margin:.8rem 0 .4rem;padding-bottom:.2rem;border-bottom:1px solid var(--line)}h3{font-size:1rem;margin:1.2rem 0 .3rem}
header p,footer p,#count{color:var(--faint);margin:.2rem 0}
a{color:var(--link)}:focus-visible{outline:3px solid var(--link);outline-offset:2px}
.skip{position:absolute;left:-99rem}.skip:focus{left:1rem;top:.5rem;background:var(--page);padding:.4rem .8rem}
figure{max-width:68rem;margin:.7rem 0;overflow:hidden;border:1px solid var(--line);border-radius:6px}figure svg{display:block;width:100%;height:auto}figure svg+svg{display:none}
.opening{max-width:52rem;overflow-wrap:anywhere}.opening p{margin:.4rem 0}
.draft{max-width:52rem;margin:.6rem 0;padding:.4rem .7rem;border-left:4px solid var(--bad);background:var(--soft);font-weight:600}
.s-open tbody th{width:35%}.s-events tbody th{width:1%;white-space:nowrap;font-variant-numeric:tabular-nums}.rows td{overflow-wrap:anywhere}.rows+p{margin:.3rem 0}
.fold{margin:.8rem 0}.fold>summary h2{display:inline;border:0}.fold section h2{font-size:1rem}
dl{display:grid;grid-template-columns:repeat(auto-fill,minmax(min(22rem,100%),1fr));gap:.4rem 1.5rem;margin:0}dt{color:var(--faint);font-size:.85em}dd{margin:0;overflow-wrap:anywhere}
table{border-collapse:collapse;width:100%}th,td{text-align:left;vertical-align:top;padding:.3rem .6rem;border-bottom:1px solid var(--line)}
.rows tbody th{font-weight:400;overflow-wrap:anywhere}
thead th{position:sticky;top:0;background:var(--page);font-size:.85em;color:var(--faint)}
.wide{overflow:auto;max-height:80vh;border:1px solid var(--line);border-radius:6px}
td.n,td.t{white-space:nowrap;font-variant-numeric:tabular-nums}td.n{text-align:right}td.n a{color:inherit;text-decoration:none}
#timeline td:last-child{min-width:24rem;overflow-wrap:anywhere}#timeline td:nth-child(3){white-space:nowrap;color:var(--faint)}
tr.g-incident .x,tr.g-approval .x,tr.g-run .x{font-weight:600}tr.g-finding .x{color:var(--bad)}tr.gone .x{color:var(--good)}tr.g-step{color:var(--faint)}tr.g-note{background:var(--soft)}
tr:target{outline:2px solid var(--link);outline-offset:-2px}
small{display:block;color:var(--faint)}
pre{margin:.4rem 0;padding:.5rem .7rem;background:var(--soft);border-radius:4px;white-space:pre-wrap;overflow-wrap:anywhere;font:12.5px/1.45 'DejaVu Sans Mono',ui-monospace,monospace}
code{overflow-wrap:anywhere}
details{margin:.3rem 0}summary{cursor:pointer}
fieldset{min-width:0;border:1px solid var(--line);border-radius:6px;display:flex;flex-wrap:wrap;gap:.4rem 1.1rem;align-items:center}
select,input,button{font:inherit;color:inherit;background:var(--page);border:1px solid var(--line);border-radius:4px;padding:.15rem .4rem}
[hidden]{display:none!important}
@media screen and (max-width:44rem){body{padding:.5rem 1rem 2rem;font-size:14px}h1{font-size:1.1rem}tbody th{overflow-wrap:anywhere}
figure svg:first-child{position:absolute;visibility:hidden;width:0;height:0}figure svg+svg{display:block;max-width:30rem;margin:auto}
.rows thead{display:none}.rows tr{display:flex;flex-wrap:wrap;gap:0 .8rem;padding:.3rem 0;border-bottom:1px solid var(--line)}.rows th,.rows td{border:0;padding:0}.rows tbody th{width:100%;font-weight:600}.rows td::before{content:attr(data-label) ': ';color:var(--faint)}
.s-open tbody th{width:100%}.s-events td::before,.s-open td::before{content:none}
#timeline thead{display:none}#timeline tr{display:flex;flex-wrap:wrap;border-bottom:1px solid var(--line)}#timeline td{border:0;padding:.1rem .4rem;overflow-wrap:anywhere}#timeline td:last-child{min-width:0;width:100%}}
@media print{:root{--page:#fff;--ink:#000;--faint:#444;--line:#bbb;--soft:#f4f6f8;--link:#000;--bad:#803000;--good:#004d36}
html{font-size:11px}body{max-width:none;padding:0;font-size:8.5pt;line-height:1.35}.skip,form{display:none!important}
h1{font-size:15pt;margin:0}h2{font-size:11pt;margin:4mm 0 1mm}h3{font-size:9.5pt;margin:3mm 0 1mm}.opening,.draft{max-width:none}section+.fold{break-before:page}h2,h3,summary{break-after:avoid}ul{margin:.5mm 0;padding-left:5mm}
figure{max-width:210mm;margin:2mm 0;border:0;overflow:visible;break-inside:avoid}
dl{grid-template-columns:repeat(4,1fr);gap:.8mm 5mm}dt{font-size:7.5pt}dl div,tr,ul{break-inside:avoid}h3+p,h3+p+p{break-after:avoid}
th,td{padding:.5mm 1.5mm}thead{display:table-header-group}thead th{position:static}
.wide{overflow:visible;max-height:none;border:0;columns:2;column-gap:6mm;column-rule:1px solid var(--line)}
#timeline{table-layout:fixed;font-size:7pt;line-height:1.25}#timeline td:last-child{min-width:0}#timeline pre{margin:.5mm 0;padding:.5mm 1mm}.one-day .d{display:none}
#timeline th:nth-child(1){width:9mm}#timeline th:nth-child(2){width:27mm}#timeline.one-day th:nth-child(2){width:16mm}#timeline th:nth-child(3){width:21mm}#timeline th:nth-child(4){width:25mm}#timeline th:nth-child(5){width:12mm}#timeline td{overflow-wrap:anywhere}#timeline td:nth-child(3){white-space:normal;overflow-wrap:break-word}
#timeline small{display:inline;font-size:inherit}#timeline small::before{content:' · '}
.sent{columns:2;column-gap:6mm}.sent ul{display:flex;flex-wrap:wrap;gap:0 5mm;list-style:none;padding:0}details{margin:0 0 2mm}pre{font-size:6.5pt;line-height:1.3;padding:1mm 1.5mm;margin:1mm 0;background:none;border-left:2px solid var(--line);border-radius:0}
*{print-color-adjust:exact;-webkit-print-color-adjust:exact}}
@page{size:A4 landscape;margin:10mm}
`;

export const PAGE_SCRIPT = `
'use strict';
(() => {
  const form = document.getElementById('filter');
  const rows = Array.from(document.querySelectorAll('#timeline tbody tr'));
  const texts = rows.map((row) => row.textContent.toLowerCase());
  const member = document.getElementById('member');
  const words = document.getElementById('words');
  const count = document.getElementById('count');
  const show = () => {
    const kinds = new Set(Array.from(form.querySelectorAll('[name=kind]:checked'), (box) => box.value));
    const wanted = words.value.trim().toLowerCase();
    let shown = 0;
    rows.forEach((row, at) => {
      const fits = (member.value === '' || row.dataset.member === member.value) && kinds.has(row.dataset.kind)
        && (wanted === '' || texts[at].includes(wanted));
      row.hidden = !fits;
      if (fits) shown += 1;
    });
    count.textContent = shown === rows.length ? rows.length + ' entries.' : shown + ' of ' + rows.length + ' entries.';
  };
  form.hidden = false;
  form.addEventListener('input', show);
  form.addEventListener('submit', (event) => event.preventDefault());
  form.addEventListener('reset', () => queueMicrotask(show));
  document.addEventListener('keydown', (event) => {
    if (event.key !== '/' || event.target.closest('input,select')) return;
    event.preventDefault();
    reveal('words');
    words.focus();
  });
  const reveal = (id) => {
    const target = document.getElementById(id);
    const fold = target && target.closest('details');
    if (!fold) return;
    fold.open = true;
    if (target.hidden) { form.reset(); show(); }
    target.scrollIntoView({ block: 'center' });
  };
  addEventListener('hashchange', () => reveal(location.hash.slice(1)));
  reveal(location.hash.slice(1));
  document.querySelectorAll('a[href^="#"]').forEach((link) => link.addEventListener('click', () => reveal(link.hash.slice(1))));
  document.querySelectorAll('figure [data-entry]').forEach((mark) => {
    mark.style.cursor = 'pointer';
    mark.addEventListener('click', () => { location.hash = 'e' + mark.dataset.entry; reveal('e' + mark.dataset.entry); });
  });
  let closed = [];
  addEventListener('beforeprint', () => {
    closed = Array.from(document.querySelectorAll('details:not([open])'));
    closed.forEach((each) => { each.open = true; });
  });
  addEventListener('afterprint', () => closed.forEach((each) => { each.open = false; }));
})();
`;

export function buildContentSecurityPolicy(): string {
  const digest = Buffer.from(sha256(PAGE_SCRIPT), 'hex').toString('base64');
  return `default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${digest}'; base-uri 'none'; form-action 'none'`;
}
