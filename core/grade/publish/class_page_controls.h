/* class_page_controls.h - the style and script with which the class page shows one assignment, sorts and filters.
 * Without scripts, the page shows all assignments, one below the other. The script never writes markup. */
#ifndef DLAB_CLASS_PAGE_CONTROLS_H
#define DLAB_CLASS_PAGE_CONTROLS_H

static const char CLASS_PAGE_CSS[] =
	"nav{display:flex;flex-wrap:wrap;gap:.25rem;margin:1.5rem 0 0;border-bottom:1px solid var(--edge)}"
	"nav a{padding:.4rem .9rem;text-decoration:none;color:var(--dim);border-bottom:3px solid transparent}"
	"nav a[aria-current=true]{color:var(--ink);font-weight:600;border-color:#4c82c3}"
	"h3{font-size:1.1rem;margin-top:2rem}.view>h2{font-size:1.3rem;margin:1.25rem 0 0}"
	".attention details{margin:0}.warnings li{white-space:pre-line;overflow-wrap:anywhere;margin:.4rem 0}"
	".warnings li::marker{color:var(--unsure)}.scores td:first-child{width:30%}.scores .when{color:var(--dim)}"
	".filter{margin:0 0 .5rem}.filter label{margin:0 1rem}.filter output{color:var(--dim)}"
	"input[type=search]{font:inherit;padding:.25rem .5rem;width:min(20rem,100%)}"
	"th button{all:unset;cursor:pointer;white-space:nowrap}th button:focus-visible{outline:auto}"
	"th button::after{content:' \\2195';color:var(--dim)}"
	"th[aria-sort=ascending] button::after{content:' \\2191'}th[aria-sort=descending] button::after{content:' \\2193'}";

static const char CLASS_PAGE_SCRIPT[] =
	"'use strict';\n"
	"const views = [...document.querySelectorAll('.view')];\n"
	"const fold = text => text.normalize('NFD').replace(/\\p{M}/gu, '').replace(/\\u2019/g, \"'\").toLowerCase();\n"
	"const collator = new Intl.Collator(undefined, {numeric: true});\n"
	"function showView() {\n"
	"  const shown = views.find(view => '#' + view.dataset.name === location.hash) ||\n"
	"    views.find(view => 'first' in view.dataset);\n"
	"  for (const view of views) view.hidden = view !== shown;\n"
	"  for (const link of document.querySelectorAll('nav a'))\n"
	"    link.setAttribute('aria-current', link.hash === '#' + shown.dataset.name);\n"
	"}\n"
	"function sortBy(heading, body) {\n"
	"  const sign = heading.getAttribute('aria-sort') === 'ascending' ? -1 : 1;\n"
	"  const text = row => row.cells[heading.cellIndex].textContent;\n"
	"  const points = row => isNaN(parseFloat(text(row))) ? -Number.MAX_VALUE : parseFloat(text(row));\n"
	"  const compare = heading.classList.contains('n') ? (a, b) => points(a) - points(b) :\n"
	"    (a, b) => collator.compare(text(a), text(b));\n"
	"  for (const other of heading.parentNode.cells) other.removeAttribute('aria-sort');\n"
	"  heading.setAttribute('aria-sort', sign > 0 ? 'ascending' : 'descending');\n"
	"  body.append(...[...body.rows].sort((a, b) => sign * compare(a, b)));\n"
	"}\n"
	"function filterRows(form, body) {\n"
	"  const words = fold(form.querySelector('[type=search]').value).split(/\\s+/);\n"
	"  const flaggedOnly = form.querySelector('[type=checkbox]')?.checked;\n"
	"  let shown = 0;\n"
	"  for (const row of body.rows) {\n"
	"    const text = fold(row.textContent);\n"
	"    row.hidden = !words.every(word => text.includes(word)) || (flaggedOnly && !('attention' in row.dataset));\n"
	"    shown += !row.hidden;\n"
	"  }\n"
	"  form.querySelector('output').textContent = ` ${shown} of ${body.rows.length}`;\n"
	"}\n"
	"for (const view of views) {\n"
	"  const form = view.querySelector('.filter'), body = view.querySelector('.scores tbody');\n"
	"  form.hidden = false;\n"
	"  form.addEventListener('input', () => filterRows(form, body));\n"
	"  for (const heading of view.querySelectorAll('.scores th'))\n"
	"    heading.addEventListener('click', () => sortBy(heading, body));\n"
	"}\n"
	"addEventListener('hashchange', showView);\n"
	"showView();\n";

#endif
