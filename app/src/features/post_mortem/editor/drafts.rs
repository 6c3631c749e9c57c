//! The unsaved texts that this browser keeps for the signed-in author. Each form of the sheet has one.

use crate::api::codec::from_json;
use crate::glue::storage;
use crate::markup::report_screen::SheetForm;
use crate::ui::draft::{name_account, scope_to_account};
use crate::ui::form::{name_draft, name_form};
use crate::ui::page::PageContext;
use report::draft::TemplateQuestion;
use serde::Deserialize;

pub(crate) struct Draft {
    /// The name of its form.
    name: String,
    /// The form in which it was typed.
    pub place: SheetForm,
}

/// The part of a draft of `app/src/ui/typed.js` that only the forms of the sheet have.
#[derive(Deserialize)]
struct StoredDraft {
    place: String,
}

impl Draft {
    /// The form that continues the draft. The position of a question changes when another is answered.
    pub(super) fn find_form(self, questions: &[TemplateQuestion]) -> SheetForm {
        if !matches!(self.place, SheetForm::Add(_)) {
            return self.place;
        }
        match questions.iter().position(|asked| name_new_section(&asked.heading) == self.name) {
            None if self.name != name_new_section("") => SheetForm::Unasked(self.name),
            position => SheetForm::Add(position),
        }
    }
}

/// Call it only in effects and event handlers.
pub(crate) fn list_drafts(page: PageContext) -> Vec<Draft> {
    let (prefix, suffix) = (name_draft(&page.path("post-mortem"), ""), name_account(page));
    let read = |key: &String| {
        let name = key.strip_prefix(&prefix)?.strip_suffix(&suffix)?.to_owned();
        let stored: StoredDraft = from_json(&storage::read(key)?).ok()?;
        Some(Draft { name, place: SheetForm::parse(&stored.place) })
    };
    let mut keys = storage::list_keys();
    keys.sort();
    keys.iter().filter_map(read).collect()
}

/// The name of the form that adds a section, by the heading with which it begins.
pub(super) fn name_new_section(heading: &str) -> String {
    name_form("new-section", heading)
}

/// The storage key of the draft of the form `name`.
pub(super) fn find_key(page: PageContext, name: &str) -> String {
    scope_to_account(&name_draft(&page.path("post-mortem"), name))
}
