/* archives.h - libarchive, which is loaded when something is packed or unpacked: with all that it needs, it would slow
 * down each start of dlab. */
#ifndef DLAB_ARCHIVES_H
#define DLAB_ARCHIVES_H

#include <archive.h>
#include <archive_entry.h>

#include "base/base.h"
#include "net/shared_library.h"

#define ARCHIVE_FUNCTIONS(X) \
	X(archive_entry_filetype) X(archive_entry_free) X(archive_entry_hardlink) X(archive_entry_new) \
	X(archive_entry_pathname) X(archive_entry_perm) X(archive_entry_set_filetype) X(archive_entry_set_pathname) \
	X(archive_entry_set_perm) X(archive_entry_set_size) X(archive_error_string) X(archive_read_data) \
	X(archive_read_disk_can_descend) X(archive_read_disk_descend) X(archive_read_disk_new) \
	X(archive_read_disk_open) X(archive_read_free) X(archive_read_new) \
	X(archive_read_next_header) X(archive_read_open_filename) X(archive_read_support_filter_all) \
	X(archive_read_support_format_all) X(archive_write_close) X(archive_write_data) X(archive_write_free) \
	X(archive_write_header) X(archive_write_new) X(archive_write_open_filename) X(archive_write_set_format_zip) \
	X(archive_write_set_format_gnutar) X(archive_write_add_filter_gzip) X(archive_entry_set_mtime) \
	X(archive_format)

struct archives {
	ARCHIVE_FUNCTIONS(LIBRARY_MEMBER)
};

/* The same functions for all, and never let go. -1 and an error: the library is not here. */
int archives_load(struct archives *, struct err *);

#endif
