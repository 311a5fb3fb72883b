#include "output_check.h"

#include <fcntl.h>
#include <stdlib.h>

#include "base/file_list.h"
#include "base/files.h"
#include "trace/store/db_file.h"

static bool is_source(const char *path)
{
	return path_is_source(path) || word_in(path_extension(path), ".mk .inc .def .sql .scenario") ||
		word_in(path_name(path), "dlab.json lab.txt course.txt hints.json next.json") ||
		word_in(path_name(path), "Makefile Cargo.toml go.mod pom.xml package.json tsconfig.json Dockerfile "
			"compose.yaml compose.yml docker-compose.yaml docker-compose.yml .env");
}

static const char *document_obstacle(const char *path)
{
	enum file_kind kind = file_kind_of(path);
	if (kind == FILE_RUN || kind == FILE_DATABASE || kind == FILE_JOURNAL)
		return "is a database";
	char *target = realpath(path, NULL);
	bool is_code = kind == FILE_SCRIPT || (target && is_source(target));
	free(target);
	return is_code ? "is a source file" : NULL;
}

const char *output_obstacle(enum output_kind kind, const char *path)
{
	if (kind == OUTPUT_RECORDING)
		kind = word_in(path_extension(path), ".db") ? OUTPUT_RUN : OUTPUT_DOCUMENT;
	if (kind == OUTPUT_DOCUMENT)
		return document_obstacle(path);
	if (kind == OUTPUT_RUN && db_is_in_use(AT_FDCWD, path))
		return "is a run that is still being written";
	if (kind == OUTPUT_NONE || db_is_disposable_run(path))
		return NULL;
	return file_exists(path) ? "is not a recorded run" : "has a file beside it that SQLite would take for its journal";
}
