#include "source_lines.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/workspace.h"
#include "rebuild.h"

enum { ADDRESSES_MAX = 4000, OUTPUT_MAX = 8 << 20 };

/* As `addr2line -a` prints it on a 64-bit machine. False if the line is no address. */
static bool address_key(const char *line, char key[static 19])
{
	char *end;
	unsigned long long address = starts_with(line, "0x") ? strtoull(line, &end, 16) : 0;
	snprintf(key, 19, "0x%016llx", address);
	return address && !*end;
}

/* An object whose keys are the addresses, each with "". */
static json_t *find_addresses(const json_t *texts)
{
	json_t *found = json_object();
	for (size_t i = 0; i < json_array_size(texts); i++) {
		char *text = xstrdup(json_string_value(json_array_get(texts, i))), key[19];
		for (char *rest = text; rest && json_object_size(found) < ADDRESSES_MAX;)
			if (address_key(strsep(&rest, "\n"), key))
				json_object_set_new(found, key, json_string(""));
		free(text);
	}
	return found;
}

static char **addr2line_command(const char *program, json_t *addresses)
{
	static const char *const start[] = { "timeout", "-s", "KILL", "10", "prlimit", "--as=2000000000", "--fsize=8000000",
		"--core=0", "addr2line", "-afiCe" };
	char **words = xcalloc(ARRAY_LEN(start) + json_object_size(addresses) + 2, sizeof *words), **at = words;
	for (size_t i = 0; i < ARRAY_LEN(start); i++)
		*at++ = xstrdup(start[i]);
	*at++ = xstrdup(program);
	for (void *it = json_object_iter(addresses); it; it = json_object_iter_next(addresses, it))
		*at++ = xstrdup(json_object_iter_key(it));
	return words;
}

/* After each address come pairs of lines: a function and its place, from the innermost inlined one outwards. */
static void read_output(char *output, json_t *addresses)
{
	char key[19] = "", next[19];
	while (output) {
		const char *function = strsep(&output, "\n");
		if (address_key(function, next))
			memcpy(key, next, sizeof key);
		if (starts_with(function, "0x") || starts_with(function, "addr2line:") || !output)
			continue;
		char *place = strsep(&output, "\n"), *remark = strstr(place, " (discriminator");
		if (remark)
			*remark = '\0';
		const char *before = json_get_string(addresses, key, NULL);
		/* binutils 2.40 gives the SDK's lines the including file's name */
		bool is_sdk = starts_with(function, "dlab_");
		if (before)
			json_object_set_new(addresses, key, json_sprintf("%sat %s (%s)\n", before, function,
				is_sdk ? "dlab.h:1" : place));
	}
}

static void look_up(json_t *addresses, const struct run_spec *spec)
{
	char **argv = addr2line_command(spec->argv[0], addresses);
	struct buf output = BUF_EMPTY;
	isolated_tool_run(spec, argv, OUTPUT_MAX, &output);
	read_output(output.s, addresses);
	buf_done(&output);
	command_free(argv);
}

static json_t *with_lines(const json_t *string, const json_t *addresses)
{
	struct buf b = BUF_EMPTY;
	char *text = xstrdup(json_string_value(string)), key[19];
	for (char *rest = text; rest;) {
		const char *line = strsep(&rest, "\n");
		if (address_key(line, key))
			buf_str(&b, json_get_string(addresses, key, ""));
		else
			buf_printf(&b, "%s\n", line);
	}
	json_t *result = json_string_nocheck(buf_cstr(&b));
	buf_done(&b);
	free(text);
	return result;
}

void address_lines_resolve(json_t *texts, const struct run_spec *spec)
{
	json_t *addresses = find_addresses(texts);
	if (json_object_size(addresses)) {
		look_up(addresses, spec);
		for (size_t i = 0; i < json_array_size(texts); i++)
			json_array_set_new(texts, i, with_lines(json_array_get(texts, i), addresses));
	}
	json_decref(addresses);
}
