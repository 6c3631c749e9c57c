//! The editor of the post-mortem.
//!
//! The server draws the sections and their controls, in `app/src/markup/report_editor.rs`. This module
//! keeps the open forms apart from that markup, so that no live update touches them.
//! `app/web/src/report-editor.js` looks after the focus and the caret.

pub(super) mod drafts;
mod forms;
mod presence;
pub(super) mod rail;
pub(super) mod sheet;

use crate::api::report_editor::EditReport;
use crate::markup::html::Html;
use crate::markup::report_screen::{EDIT_FORM, EditorScreen, ReportScreen, SheetForm};
use crate::ui::dom::closest;
use crate::ui::error::{FormError, describe};
use crate::ui::field::hidden;
use crate::ui::form::{command_id, form_error, name_form};
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use crate::ui::submission::Submission;
use crate::ui::toast::Toasts;
use leptos::ev::{MouseEvent, SubmitEvent};
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use service_types::presence::OpenSection;
use std::collections::BTreeSet;

#[derive(Clone, Copy)]
pub(crate) struct Editor {
    context: PageContext,
    /// It is empty while the page shows the preview.
    pub screen: Memo<EditorScreen>,
    pub is_on: Memo<bool>,
    /// The last event that the screen reflects.
    seq: Memo<u64>,
    open_forms: RwSignal<Vec<SheetForm>>,
    open_elsewhere: RwSignal<BTreeSet<OpenSection>>,
    /// Loads the screen up to this event, even if the live connection is lost.
    catch_up: Callback<u64>,
}

impl Editor {
    pub fn new(context: PageContext, report: Memo<ReportScreen>, catch_up: Callback<u64>) -> Self {
        let screen = Memo::new(move |_| report.read().editor.clone().unwrap_or_default());
        let requested = use_query_map().read_untracked().get_str("edit").map(SheetForm::parse);
        let exists = |key| screen.read_untracked().find_section(key).is_some();
        let requested = requested.iter().filter(|form| form.find_section().is_none_or(exists));
        let editor = Self {
            context,
            screen,
            is_on: Memo::new(move |_| report.read().editor.is_some()),
            seq: Memo::new(move |_| report.read().preview.page.document.seq),
            open_forms: RwSignal::new(requested.cloned().collect()),
            open_elsewhere: RwSignal::default(),
            catch_up,
        };
        presence::share_presence(editor);
        effect(move |_| {
            if editor.is_on.get() {
                for draft in drafts::list_drafts(context) {
                    editor.open(draft.find_form(&screen.read_untracked().questions));
                }
            }
        });
        editor
    }

    /// Opens the form of a clicked link without leaving the page.
    pub fn follow_link(self, event: &MouseEvent) {
        let url = closest(event, "a[href^='?for=']").and_then(|link| link.get_attribute("href"));
        if let Some((_, name)) = url.as_deref().and_then(|url| url.split_once("#edit-"))
            && self.is_on.get_untracked()
        {
            event.prevent_default();
            self.open(SheetForm::parse(name));
        }
    }

    fn open(self, form: SheetForm) {
        if self.open_forms.read_untracked().iter().all(|open| open.to_place() != form) {
            self.open_forms.write().push(form);
        }
    }

    fn close(self, form: &SheetForm) {
        self.open_forms.write().retain(|open| open != form);
    }

    /// A drawn part, which is replaced only if it changes.
    fn follow(self, part: fn(&EditorScreen) -> &Html) -> Memo<String> {
        Memo::new(move |_| part(&self.screen.read()).as_str().to_owned())
    }

    /// The form that all drawn buttons submit. The value of each is its edit.
    fn render_edit_form(self) -> AnyView {
        let (action, toasts) = (Submission::to::<EditReport>(), Toasts::current());
        let error = form_error(action);
        let identify = move |edit: &str| {
            let (name, seq) = (name_form("edit", edit), self.seq.get_untracked());
            self.context.frame.with_value(|frame| command_id(&frame.command_seed, &name, seq).0)
        };
        let submit = move |event: SubmitEvent| {
            event.prevent_default();
            let edit = event.submitter().and_then(|button| button.get_attribute("value"));
            let Some(edit) = edit else { return };
            toasts.clear();
            action.send(&[
                ("slug", &self.context.slug().0),
                ("command_id", &identify(&edit)),
                ("edit", &edit),
                ("seen", &self.seq.get_untracked().to_string()),
            ]);
        };
        effect(move |_| match action.value.get() {
            Some(Ok(result)) => {
                self.catch_up.run(result.seq);
                match result.hint {
                    Some(hint) => toasts.inform(hint),
                    None => toasts.confirm(None),
                }
            }
            Some(Err(error)) => toasts.warn(format!("{} {}", describe(&error), error.hint())),
            None => {}
        });
        view! {
            <form id=EDIT_FORM method="post" action=action.url hidden on:submit=submit>
                {hidden("slug", self.context.slug())}
                {hidden("command_id", identify(""))}
                {hidden("seen", self.seq.get_untracked())}
            </form>
            <FormError error=error.get_untracked()/>
        }
        .into_any()
    }
}
