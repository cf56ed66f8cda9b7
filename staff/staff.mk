# The commands for the course's staff and for the kit's maintainers, which are not handed out.

STAFF = appeal exercise grade
CHECKS = check check-all quick unit-tests sweep check-course packages reports selftest reached \
	bench zoo zoo-check zoo-correct zoo-alarms zoo-explain zoo-hunt zoo-verdicts zoo-grades \
	zoo-several rewrite list-checks

.PHONY: learner-help staff-help learn handout $(STAFF) $(CHECKS)

$(STAFF):
	@$(call FORWARD,staff)

$(CHECKS):
	@$(call FORWARD,checks)

$(STAFF) handout: FIRST_PAGE = docs/for-staff.md
$(CHECKS): FIRST_PAGE = docs/CONTRIBUTING.md

# This covers the build of the grader itself.
appeal grade: export RUSTUP_AUTO_INSTALL = 0

# These have a small program of their own, so that a learner does not compile the grader.
learn handout:
	@$(call FORWARD,handout)

# A clone must make a handout before it can upgrade a tree.
UPGRADER = handout

# Only the runner knows the names of another edition.
ifneq ($(TABLE),tests/course.toml)
help-all: HELP = $(call FORWARD,lab)
endif

help: learner-help
help-all: staff-help

learner-help:
	@echo 'This tree contains the solutions. To do the labs: make learn DIR=../my-raft'; echo

staff-help:
	@cat staff/help.txt; echo; cat checks/help.txt; echo; echo 'For students and staff:'
