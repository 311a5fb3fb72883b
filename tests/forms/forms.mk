# A dlab in which the filter of forms.h is between the nodes and the router.
FORMS_OBJ = $(patsubst %.c,$(BUILD)/%.o,$(wildcard tests/forms/*.c))
$(BUILD)/tests/forms/dlab: $(FORMS_OBJ) $(BUILD)/$(MAIN).o $(OBJ)
	$(call say,LINK,$@)$(CC) $(TEST_LINKER) $(LDFLAGS_ALL) \
		-Wl,--wrap=router_init,--wrap=router_line,--wrap=router_deliver -o $@ $^ $(LIBS)

programs: $(BUILD)/tests/forms/dlab
test-objects: $(FORMS_OBJ)
