#include "output_check.h"

#include <fcntl.h>
#include <stdlib.h>

#include "db_file.h"
#include "file_list.h"
#include "files.h"

static bool is_source(const char *path)
{
	return path_is_source(path) || word_in(path_extension(path), ".mk .inc .def .scenario") ||
		word_in(path_name(path), "dlab.json lab.txt course.txt hints.json next.json") ||
		word_in(path_name(path), "Makefile Cargo.toml go.mod pom.xml package.json tsconfig.json");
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

/* Plain text may have any other name, such as .txt, .log or .md. */
bool output_name_misleads(const char *path, const char *formats)
{
	static const char known[] = ".svg .svgz .png .apng .jpg .jpeg .gif .webp .avif .bmp .tif .tiff .eps .ps "
		".mp4 .m4v .mov .mkv .webm .avi .cast .pdf .ppt .pptx .odp .doc .docx .odt .rtf .xls .xlsx .ods "
		".html .htm .xml .json .edn .csv .tsv .db .zip .tar .tgz .gz .bz2 .xz .zst .7z .pcap .pcapng";
	return word_in(path_extension(path), known) && !word_in(path_extension(path), formats);
}
