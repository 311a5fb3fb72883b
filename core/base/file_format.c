#include "file_format.h"

#include "file_list.h"

/* Plain text may have any other name, such as .txt, .log or .md. */
bool file_name_misleads(const char *path, const char *formats)
{
	static const char known[] = ".svg .svgz .png .apng .jpg .jpeg .gif .webp .avif .bmp .tif .tiff .eps .ps "
		".mp4 .m4v .mov .mkv .webm .avi .cast .pdf .ppt .pptx .odp .doc .docx .odt .rtf .xls .xlsx .ods "
		".html .htm .xml .json .edn .csv .tsv .db .zip .tar .tgz .gz .bz2 .xz .zst .7z .pcap .pcapng";
	return word_in(path_extension(path), known) && !word_in(path_extension(path), formats);
}
