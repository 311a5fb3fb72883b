# Plans the units of a first build: groups of C files that the compiler reads as one, so that it starts once and parses
# their headers once. usage: awk -f units.awk -v folder=DIR HEADER... SOURCE...
#
# Files share a unit only if they are in one folder (all labs count as one), and no name at file scope is declared
# twice in them or their headers. Names are found by the layout of the code, so a clash can be missed. The compiler
# then rejects the unit, and the Makefile compiles its files one by one.
#
# It writes DIR/NAME.c for each unit, and prints the make variables PLANNED and unit_NAME.

BEGIN { MAX_FILES = 12 }

function declare(name) {
	if (name != "" && name != "X") # X is the parameter of tables, and is undefined after each use
		names[FILENAME] = names[FILENAME] " " name
}

function last_word(text) {
	return match(text, /[A-Za-z_][A-Za-z_0-9]*[ \t]*$/) ? word(substr(text, RSTART)) : ""
}

function word(text) {
	return match(text, /[A-Za-z_][A-Za-z_0-9]*/) ? substr(text, RSTART, RLENGTH) : ""
}

function constants(text,    n, i, items) {
	in_enum = !sub(/[}].*/, "", text)
	n = split(text, items, ",")
	for (i = 1; i <= n; i++)
		declare(word(items[i]))
}

function variables_or_function(text,    n, i, items) {
	gsub(/(PRINTF_LIKE|__attribute__)[(]+[^)]*[)]+|"[^"]*"|[{][^}]*[}]|[[][^]]*[]]/, "", text)
	sub(/[(][*]/, "", text)
	sub(/[(){;].*/, "", text)
	n = split(text, items, ",")
	for (i = 1; i <= n; i++) {
		sub(/=.*/, "", items[i])
		declare(last_word(items[i]))
	}
}

FNR == 1 {
	in_enum = in_static = past_includes = 0
	if (is_header = FILENAME ~ /[.]h$/) {
		path[FILENAME] = FILENAME
		for (suffix = FILENAME; sub(/^[^\/]*\//, "", suffix);) {
			if (!(suffix in path))
				path[suffix] = FILENAME
			if (FILENAME ~ /^labs/) # a lab's folder is not on the include path
				break
		}
	} else {
		sources[++n_sources] = FILENAME
	}
}
/^\t+(struct|union) [a-z_0-9]+ [{]/ { declare("tag:" $2) }
/^[a-z]/ { in_static = 0 }
in_static && /^\t[a-z_0-9]+(\[\])? = / { declare(word($0)) }
!in_enum && !in_static && /^([ \t\/]|$)/ { next }
{ gsub(/\/[*][^*]*[*]\//, ""); sub(/\/[*\/].*/, "") }
/^#include "/ { split($0, quoted, "\""); includes[FILENAME] = includes[FILENAME] " " quoted[2] }
/^#include </ && !past_includes { system_includes[FILENAME] = system_includes[FILENAME] $0 "\n" }
# A system header that follows a macro or a condition may depend on it, and stays there. Include guards do not count.
/^#(if|define)/ && !is_header || /^#if(def)? / || /^#define/ && $2 !~ /_H$/ { past_includes = 1 }
/^(#ifndef|extern .*(environ|,$))/ && !is_header { alone[FILENAME] = 1 } # other files' declarations would interfere
/^#define/ { declare(word($2)); if (!is_header) undefs[FILENAME] = undefs[FILENAME] "#undef " word($2) "\n" }
/^#/ { next }
in_enum { if (!/^[ \t]*[*]/) constants($0); next }
in_static { if (/^[}]/) variables_or_function(substr($0, 2)); next }
match($0, /(struct|union|enum) [a-z_0-9]+ [{]/) { declare("tag:" last_word(substr($0, RSTART, RLENGTH - 1))) }
/^(static |const )*enum[a-z_0-9 ]*[{]/ { constants(substr($0, index($0, "{") + 1)); next }
/^static [^(]*([={]|$)/ && !/; *$/ { in_static = 1 } # variables whose declaration goes on in the next line
/^(static|typedef|extern) / || (is_header && !/^((struct|union) [a-z_0-9]+( [{]|;)|[}])/) { variables_or_function($0) }

function folder_of(file) {
	sub(/\/[^\/]*$/, "", file)
	return file
}

# Adds a file and its headers to `needed`. Fails if a header is generated: then the file has a rule of its own.
function read_all(file,    n, i, headers, header) {
	if (file in needed)
		return 1
	needed[file] = 1
	n = split(includes[file], headers, " ")
	for (i = 1; i <= n; i++) {
		header = folder_of(file) "/" headers[i]
		if (!(header in path))
			header = headers[i]
		if (!(header in path) || !read_all(path[header]))
			return 0
	}
	return 1
}

function clashes(unit,    file, n, i, list) {
	for (file in needed) {
		n = (unit, file) in contains ? 0 : split(names[file], list, " ")
		for (i = 1; i <= n; i++)
			if ((unit, list[i]) in taken)
				return 1
	}
	return 0
}

# System headers come first, so that a static function with one of their names is an error and cannot take their calls.
function add(unit, source,    file, i, list) {
	members[unit] = members[unit] " " source
	size[unit]++
	text_of[unit] = text_of[unit] "#include \"" source "\"\n" undefs[source]
	for (file in needed) {
		if ((unit, file) in contains)
			continue
		contains[unit, file] = 1
		top_of[unit] = top_of[unit] system_includes[file]
		for (i = split(names[file], list, " "); i; i--)
			taken[unit, list[i]] = 1
	}
}

END {
	for (s = 1; s <= n_sources; s++) {
		source = sources[s]
		split("", needed)
		if (source in alone || !read_all(source))
			continue
		pool = source ~ /^labs/ ? "labs" : folder_of(source)
		gsub(/\//, "-", pool)
		for (u = 1; size[pool "-" u] == MAX_FILES || (size[pool "-" u] && clashes(pool "-" u)); u++)
			;
		if (!size[pool "-" u])
			units[++n_units] = pool "-" u
		add(pool "-" u, source)
	}
	for (u = 1; u <= n_units; u++) {
		if (size[unit = units[u]] > 1) {
			printf "%s%s", top_of[unit], text_of[unit] > (folder "/" unit ".c")
			close(folder "/" unit ".c")
			print "PLANNED += " unit "\nunit_" unit " =" members[unit]
		}
	}
}
