#include "timestamp.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/file_list.h"
#include "records.h"

enum { YEAR_MIN = 1970, CENTURY = 2000, SHORT_YEAR_MIN = 25, MONTHS = 12, WORD_MAX = 24 };

static const char *const months[MONTHS] = {
	"january jan januar jänner janvier enero gennaio janeiro januari",
	"february feb februar février febrero febbraio fevereiro februari",
	"march mar märz mars marzo março maart",
	"april apr avril abril aprile",
	"may mai mayo maggio maio mei",
	"june jun juni juin junio giugno junho",
	"july jul juli juillet julio luglio julho",
	"august aug août agosto augustus",
	"september sep sept septembre septiembre settembre setembro",
	"october oct oktober octobre octubre ottobre outubro",
	"november nov novembre noviembre novembro",
	"december dec dezember décembre diciembre dicembre dezembro",
};
static const char filler_words[] = "at de às st nd rd th mon tue wed thu fri sat sun "
	"monday tuesday wednesday thursday friday saturday sunday "
	"montag dienstag mittwoch donnerstag freitag samstag sonntag "
	"lundi mardi mercredi jeudi vendredi samedi dimanche "
	"lunes martes miércoles jueves viernes sábado domingo "
	"lunedì martedì mercoledì giovedì venerdì sabato domenica "
	"segunda terça quarta quinta sexta feira "
	"maandag dinsdag woensdag donderdag vrijdag zaterdag zondag";

/* --- dates --- */

/* ASCII and the letters of Latin-1, in UTF-8. */
static bool take_word(struct slice *s, char word[WORD_MAX])
{
	size_t n = 0;
	while (n < s->n && n + 1 < WORD_MAX &&
	       (isalpha((unsigned char)s->s[n]) || s->s[n] == '\xc3' || (n && s->s[n - 1] == '\xc3')))
		n++;
	memcpy(word, s->s, n);
	word[n] = '\0';
	return n && iso_take_text(s, word);
}

/* Takes all up to the next number: punctuation, filler words, and the month's name unless the month is known. */
static bool take_words(struct slice *s, struct written_time *w)
{
	char word[WORD_MAX];
	while (s->n && !isdigit((unsigned char)*s->s)) {
		if (iso_take_blanks(s) || iso_take_text(s, ",") || iso_take_text(s, ".") || iso_take_text(s, "-"))
			continue;
		if (!take_word(s, word))
			return false;
		int month = 0;
		while (month < MONTHS && !word_in(word, months[month]))
			month++;
		if (month < MONTHS && !w->month)
			w->month = month + 1;
		else if (!word_in(word, filler_words))
			return false;
	}
	return true;
}

static bool take_named_date(struct slice *s, struct written_time *w)
{
	return take_words(s, w) && iso_take_number(s, 1, 2, &w->day) && take_words(s, w) && w->month &&
		iso_take_number(s, 2, 4, &w->year);
}

/* Three numbers with the same separator between them. Returns the separator, or 0 without advancing. */
static char take_numbers(struct slice *s, int number[3])
{
	struct slice rest = *s;
	if (!iso_take_number(&rest, 1, 4, &number[0]) || !rest.n || !strchr("/.-", *rest.s))
		return 0;
	const char separator[] = { *rest.s, '\0' };
	for (int i = 1; i < 3; i++)
		if (!iso_take_text(&rest, separator) || !iso_take_number(&rest, 1, 4, &number[i]))
			return 0;
	*s = rest;
	return *separator;
}

int64_t timestamp_seconds(const json_t *record, const char *field)
{
	struct timestamp t;
	return timestamp_parse(json_text(record, field), &t) ? t.seconds : 0;
}

unsigned timestamp_order(const char *text)
{
	int n[3];
	struct slice s = slice_of(text);
	char separator = take_numbers(&s, n);
	if (!separator || separator == '.' || n[0] >= YEAR_MIN)
		return 0;
	return n[0] > MONTHS ? DAY_FIRST : n[1] > MONTHS ? MONTH_FIRST : 0;
}

static int assign_numbers(const int n[3], char separator, unsigned orders, struct written_time *w, struct err *e)
{
	if (n[0] >= YEAR_MIN) {
		*w = (struct written_time){ .year = n[0], .month = n[1], .day = n[2] };
		return 0;
	}
	if (n[2] < 100 && n[0] >= SHORT_YEAR_MIN && separator != '.')
		return err_set(e, "the year could be first or last, so write it with four digits");
	if (n[1] > MONTHS)
		orders = MONTH_FIRST;
	else if (n[0] > MONTHS || n[0] == n[1] || separator == '.')
		orders = DAY_FIRST;
	if (orders != MONTH_FIRST && orders != DAY_FIRST)
		return err_set(e, "the day could be %d or %d, and %s", n[0], n[1],
			orders ? "the file has dates in both orders" : "no other date in the file shows the order");
	*w = (struct written_time){ .year = n[2], .month = n[orders == DAY_FIRST], .day = n[orders == MONTH_FIRST] };
	return 0;
}

static int take_date(struct slice *s, unsigned orders, struct written_time *w, struct err *e)
{
	int numbers[3];
	bool serial = strspn(s->s, "0123456789.,") == s->n;
	char separator = take_numbers(s, numbers);
	if (separator && assign_numbers(numbers, separator, orders, w, e) != 0)
		return -1;
	if (!separator && !take_named_date(s, w))
		return err_set(e, serial ? "it is a number, so format the spreadsheet's cell as a date and time" :
			"the date's form or language is unknown");
	w->year += w->year >= SHORT_YEAR_MIN && w->year < 100 ? CENTURY : 0;
	return w->year >= YEAR_MIN ? 0 : err_set(e, "the year must have four digits, and be %d or later", YEAR_MIN);
}

/* --- times --- */

static bool take_time_of_day(struct slice *s, struct written_time *w)
{
	if (isdigit((unsigned char)*s->s) || !(iso_take_text(s, "T") || take_words(s, w)) || !iso_take_clock(s, w, true))
		return false;
	iso_take_blanks(s);
	return true;
}

static int parse(const char *text, unsigned orders, struct written_time *w, int64_t *clock_s, struct err *e)
{
	struct slice s = slice_of(text);
	if (take_date(&s, orders, w, e) != 0)
		return -1;
	if (!s.n)
		return err_set(e, "it has no time of day");
	if (!take_time_of_day(&s, w))
		return err_set(e, "the time of day is invalid");
	if (s.n && (!iso_take_offset(&s, w) || s.n))
		return err_set(e, "a zone must be Z, UTC or an offset such as -05:00");
	return iso_clock_seconds(w, clock_s, e);
}

bool timestamp_parse(const char *text, struct timestamp *out)
{
	struct written_time w = { 0 };
	int64_t clock_s = 0;
	if (parse(text, 0, &w, &clock_s, IGNORED_ERROR) != 0)
		return false;
	*out = (struct timestamp){ clock_s - w.offset_s, w.has_offset };
	return true;
}

json_t *timestamp_to_iso(const char *text, unsigned orders, struct err *e)
{
	struct written_time w = { 0 };
	int64_t clock_s = 0;
	if (parse(text, orders, &w, &clock_s, e) != 0) {
		err_wrap(e, "\"%s\" is not a time such as 2027-01-30 08:15", text);
		return NULL;
	}
	struct buf iso = BUF_EMPTY;
	buf_printf(&iso, "%04d-%02d-%02d %02d:%02d", w.year, w.month, w.day, w.hour, w.minute);
	if (w.second)
		buf_printf(&iso, ":%02d", w.second);
	if (w.has_offset)
		buf_printf(&iso, " %c%02d:%02d", w.offset_s < 0 ? '-' : '+', abs(w.offset_s) / 3600, abs(w.offset_s) / 60 % 60);
	json_t *result = json_string(buf_cstr(&iso));
	buf_done(&iso);
	return result;
}
