#include "moodle_worksheet.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <strings.h>

#include "base/file_list.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/person_name.h"
#include "records.h"
#include "timestamp.h"

enum { TRANSLATIONS_MAX = 6 };

/* The headings of Moodle's language packs de, fr, es, it, pt and nl, where they differ from English. */
static const struct { const char *field, *headings[TRANSLATIONS_MAX]; } translations[] = {
	{ "identifier", { "Identifiant", "Identificador", "Identificativo", "Identificatie" } },
	{ "name", { "Vollständiger Name", "Nom complet", "Nombre completo", "Nome completo", "Volledige naam" } },
	{ "first", { "Vorname", "Prénom", "Nombre", "Nome", "Voornaam" } },
	{ "last", { "Nachname", "Nom de famille", "Apellido(s)", "Cognome", "Apelido", "Achternaam" } },
	{ "email", { "E-Mail-Adresse", "Adresse de courriel", "Dirección de correo", "Indirizzo email", "E-mailadres" } },
	{ "number", { "ID-Nummer", "Numéro d'identification", "Número de ID", "Codice identificativo",
		"Número de identificação (ID)", "Nummer (ID)" } },
	{ "login", { "Anmeldename", "Nom d'utilisateur", "Nombre de usuario", "Nome de utilizador", "Gebruikersnaam" } },
	{ "status", { "Statut", "Estado", "Stato" } },
	{ "group", { "Gruppe", "Groupe", "Grupo", "Gruppo", "Groep" } },
	{ "due", { "Fälligkeitsdatum", "Date limite", "Fecha de entrega", "Termine consegne",
		"Data limite para submeter trabalhos", "Uiterste inleverdatum" } },
	{ "cutoff", { "Letzte Abgabemöglichkeit", "Date butoir", "Fecha límite", "Data limite", "Data de fecho",
		"Afsluitdatum" } },
	{ "grade", { "Bewertung", "Note", "Calificación", "Valutazione", "Nota", "Cijfer" } },
	{ "maximum", { "Bestwertung", "Note maximale", "Calificación máxima", "Valutazione massima", "Nota máxima",
		"Maximaal cijfer" } },
	{ "submitted", { "Zuletzt geändert (Abgabe)", "Dernière modification (travail remis)",
		"Última modificación (entrega)", "Ultima modifica (consegna)", "Última atualização (submissão)",
		"Laatst gewijzigd (inzending)" } },
	{ "modified", { "Zuletzt geändert (Bewertung)", "Dernière modification (note)",
		"Última modificación (calificación)", "Ultima modifica (valutazione)", "Última atualização (avaliação)",
		"Laatst gewijzigd (beoordeling)" } },
};
static const char *const participants[] = { "Participante", "Participant", "Teilnehmer/in", "Partecipante",
	"Deelnemer", NULL };
static const char *const drafts[] = { "Draft", "Entwurf", "Brouillon", "Borrador", "Bozza", "Trabalho em curso",
	"Concept", NULL };
static const struct { const char *field, *description, *if_unreadable; } times[] = {
	{ "submitted", "time of submission", UNREADABLE_TIME }, { "due", "due date", UNREADABLE_DUE },
	{ "cutoff", "cut-off date", UNREADABLE_DUE }, { "extension", "extension", UNREADABLE_DUE },
};

const char *moodle_translated_field(const char *heading)
{
	uint64_t hash = name_hash(heading);
	for (size_t i = 0; hash && i < ARRAY_LEN(translations); i++)
		for (size_t k = 0; k < TRANSLATIONS_MAX && translations[i].headings[k]; k++)
			if (hash == name_hash(translations[i].headings[k]))
				return translations[i].field;
	return NULL;
}

static const char *after_prefix(const char *text, const char *const *prefixes)
{
	for (; *prefixes; prefixes++)
		if (strncasecmp(text, *prefixes, strlen(*prefixes)) == 0)
			return text + strlen(*prefixes);
	return NULL;
}

const char *moodle_participant(const char *identifier)
{
	const char *number = after_prefix(identifier, participants);
	if (!number)
		return NULL;
	number += *number == ' ';
	return *number && !number[strspn(number, "0123456789")] ? number : NULL;
}

bool moodle_names_member(const char *name, const json_t *row)
{
	char *with_group = xasprintf("%s %s", person_get(row, "group"), person_get(row, "name"));
	char *expected = group_name_in_moodle(with_group), *actual = group_name_in_moodle(name);
	bool same = same_name(name, person_get(row, "name")) || (json_get(row, "name") && same_name(actual, expected));
	free(actual);
	free(expected);
	free(with_group);
	return same;
}

bool moodle_names_other_person(const char *name, const json_t *row)
{
	bool anonymous = !json_get(row, "name") || after_prefix(name, participants);
	return !anonymous && !json_get(row, "group") && !names_share_word(name, person_get(row, "name"));
}

/* "Not a member of any group, so unable to make submissions.", in any language. */
bool moodle_explains_missing_group(const json_t *row)
{
	return json_get(row, "moodle_id") && !json_get(row, "submitted") &&
		fnmatch("* * * * * *.", person_get(row, "group"), 0) == 0;
}

/* "Assignment is overdue by: 3 days 2 hours", in any language. */
static bool is_overdue_notice(const char *item)
{
	const char *colon = strchr(item, ':');
	return colon && !strchr(colon + 1, ':') && fnmatch(": [0-9]*", colon, 0) == 0 &&
		fnmatch("*[0-9][0-9][0-9][0-9]*", colon, 0) != 0;
}

/* A status is a list such as "Submitted for grading - 2 days late - Extension granted until: DATE". Sites can reword
 * it, but only the extension and the overdue notice have a colon. Returns the extension's time, or else all of it. */
static const char *find_extension(const char *status, bool has_work)
{
	struct timestamp t;
	for (const char *next; (next = strstr(status, " - ")) && strchr(next, ':');)
		status = next + strlen(" - ");
	for (const char *at = status; (at = strchr(at, ' ')); at++)
		if (timestamp_parse(at + 1, &t))
			return at + 1;
	if (strcasestr(status, "extension"))
		return status;
	return strchr(status, ':') && (has_work || !is_overdue_notice(status)) ? status : "";
}

/* The seconds in "Submitted for grading - 2 days 3 hours late"; 0 without a delay, and -1 if a unit is unknown. */
static int64_t find_delay(const char *status)
{
	static const struct { int seconds; const char *words; } units[] = {
		{ 365 * 86400, "year years" },
		{ 86400, "day days Tag Tage jour jours día días giorno giorni dia dias dag dagen" },
		{ 3600, "hour hours Stunde Stunden heure heures hora horas ora ore uur uren" },
		{ 60, "min mins Minute Minuten minuto minutos minuti" },
		{ 1, "s sec secs Sekunde Sekunden segundo segundos secondo secondi" } };
	int64_t late_s = 0;
	char count[5], word[16];
	for (int n; (status = strpbrk(status, "0123456789")); status += n) {
		size_t i = sscanf(status, "%4[0-9] %15[^ .]%n", count, word, &n) == 2 ? 0 : ARRAY_LEN(units);
		while (i < ARRAY_LEN(units) && !word_in(word, units[i].words))
			i++;
		if (i == ARRAY_LEN(units))
			return -1;
		late_s += strtoll(count, NULL, 10) * units[i].seconds;
	}
	return late_s;
}

/* Current releases end the list with empty items. */
static void read_status(json_t *person)
{
	char *status = xstrdup(person_get(person, "status"));
	for (size_t n = strlen(status); n && strchr(" -", status[n - 1]); n--)
		status[n - 1] = '\0';
	person_set(person, "draft", after_prefix(status, drafts) ? "yes" : "");
	person_set(person, "extension", find_extension(status, json_get(person, "submitted")));
	if (*status && !json_get(person, "extension") && json_get(person, "submitted") && find_delay(status) >= 0)
		record_set_int(person, MOODLE_DELAY, find_delay(status));
	json_object_del(person, "status");
	free(status);
}

static void read_times(json_t *person, unsigned orders)
{
	struct err e = { "" };
	struct timestamp t;
	for (size_t i = 0; i < ARRAY_LEN(times); i++) {
		const char *text = person_get(person, times[i].field);
		if (!*text || timestamp_parse(text, &t) ||
		    json_object_set_new(person, times[i].field, timestamp_to_iso(text, orders, &e)) == 0)
			continue;
		json_t *why = json_sprintf("the %s %s", times[i].description, e.text); /* NULL if cut inside a character */
		json_object_set_new(person, times[i].if_unreadable, why ? why : json_string(times[i].description));
		json_object_del(person, times[i].field);
		json_object_del(person, MOODLE_DELAY);
	}
	/* This time goes back to Moodle, whose upload understands only English and ISO 8601. */
	const char *modified = person_get(person, "modified");
	if (!strstr(modified, "day, "))
		json_object_set_new(person, "modified", timestamp_to_iso(modified, orders, &e));
}

/* Moodle does not say which date is the class's. Overrides usually give more time, so it is the earliest; or NULL. */
static const json_t *earliest_row(const json_t *people, const char *field)
{
	const json_t *first = NULL, *person;
	list_foreach(people, person)
		if (json_get(person, field) && (!first || timestamp_seconds(person, field) < timestamp_seconds(first, field)))
			first = person;
	return first;
}

void moodle_worksheet_interpret(json_t *people)
{
	json_t *person;
	unsigned orders = 0;
	list_foreach(people, person) {
		read_status(person);
		for (size_t k = 0; k < ARRAY_LEN(times); k++)
			orders |= timestamp_order(person_get(person, times[k].field));
	}
	list_foreach(people, person)
		read_times(person, orders);
	const char *class_due = person_get(earliest_row(people, "due"), "due");
	int64_t class_cutoff_s = timestamp_seconds(earliest_row(people, "cutoff"), "cutoff");
	list_foreach(people, person) {
		person_set(person, "class_due", class_due);
		if (timestamp_seconds(person, "cutoff") <= class_cutoff_s) /* the class's cutoff is the course's to set */
			json_object_del(person, "cutoff");
	}
}
