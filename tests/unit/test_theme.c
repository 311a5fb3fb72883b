/* The contrast of both themes, and how one of them is chosen. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "screen/picture.h"
#include "screen/theme.h"

/* Relative luminance, as WCAG 2 defines it. */
static double luminance(uint32_t rgb)
{
	static const double weight[] = { 0.0722, 0.7152, 0.2126 };
	double sum = 0;
	for (int i = 0; i < 3; i++) {
		double c = (rgb >> 8 * i & 255) / 255.0;
		sum += weight[i] * (c <= 0.04045 ? c / 12.92 : pow((c + 0.055) / 1.055, 2.4));
	}
	return sum;
}

static double contrast(uint32_t a, uint32_t b)
{
	return (fmax(luminance(a), luminance(b)) + 0.05) / (fmin(luminance(a), luminance(b)) + 0.05);
}

static void every_look_has_enough_contrast(void **)
{
	assert_true(contrast(0x767676, 0xffffff) > 4.5 && contrast(0x777777, 0xffffff) < 4.5);
	assert_int_equal(theme_rgb(130), 0xaf5f00);
	assert_int_equal(theme_rgb(241), 0x626262);
	for (enum theme theme = THEME_LIGHT; theme <= THEME_DARK; theme++)
		for (int look = 0; look <= UINT8_MAX; look++) {
			struct theme_pair pair = theme_colours(theme, look);
			assert_true(pair.text >= 16 && pair.background >= 16);
			double ratio = contrast(theme_rgb(pair.text), theme_rgb(pair.background));
			if (ratio < 4.5)
				fail_msg("look %d of theme %d has a contrast of %.2f", look, theme, ratio);
		}
}

static void each_source_overrides_the_one_before(void **)
{
	struct err e;
	unsetenv(THEME_VARIABLE);
	unsetenv("COLORFGBG");
	assert_int_equal(theme_current(), THEME_DARK);
	setenv("COLORFGBG", "0;default;15", 1);
	theme_detect("rgb:00/");
	assert_int_equal(theme_current(), THEME_LIGHT);
	theme_detect("rgb:0000/2b2b/3636");
	assert_int_equal(theme_current(), THEME_DARK);
	theme_detect("rgba:fd/f6/e3/ff");
	assert_int_equal(theme_current(), THEME_LIGHT);
	setenv(THEME_VARIABLE, "pink", 1);
	assert_int_equal(theme_check_variable(&e), -1);
	setenv(THEME_VARIABLE, "dark", 1);
	assert_int_equal(theme_choose("pink", &e), -1);
	assert_int_equal(theme_current(), THEME_DARK);
	assert_int_equal(theme_choose("light", &e), 0);
	assert_int_equal(theme_current(), THEME_LIGHT);
}

static bool picture_has(const char *theme, const char *css)
{
	struct buf b = BUF_EMPTY;
	struct err e;
	assert_int_equal(theme_choose(theme, &e), 0);
	picture_begin(&b, 80, 24, "", "");
	bool has = strstr(buf_cstr(&b), css);
	buf_done(&b);
	return has;
}

static void a_picture_follows_the_reader_unless_a_theme_is_chosen(void **)
{
	assert_true(picture_has("auto", "prefers-color-scheme"));
	assert_false(picture_has("light", "prefers-color-scheme"));
	assert_true(picture_has("light", "rect{fill:#ffffff}"));
	assert_true(picture_has("dark", "rect{fill:#1c1c1c}"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_look_has_enough_contrast), cmocka_unit_test(each_source_overrides_the_one_before),
		cmocka_unit_test(a_picture_follows_the_reader_unless_a_theme_is_chosen),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
