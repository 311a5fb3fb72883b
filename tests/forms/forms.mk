# A dlab in which the filter of forms.h is between the nodes and the router.
FORMS_OBJ = $(patsubst %.c,$(BUILD)/%.o,$(wildcard tests/forms/*.c))
$(BUILD)/tests/forms/dlab: $(FORMS_OBJ) $(MAIN_OBJ) $(OBJ)
	$(LINK) $(TEST_LINKER) -Wl,--wrap=router_init,--wrap=router_line,--wrap=router_deliver

programs: $(BUILD)/tests/forms/dlab
test-objects: $(FORMS_OBJ)
