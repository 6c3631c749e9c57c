//! The forms that open on the sheet.

use super::Editor;
use super::drafts::{find_key, name_new_section};
use crate::api::report_editor::{
    AddReportSection, SaveReportSection, SetReportTitle, SuggestForReport,
};
use crate::features::note::composer::Composer;
use crate::glue::storage;
use crate::markup::report_screen::{FormStart, SheetForm};
use crate::ui::dom::{closest, discard_typed};
use crate::ui::field::{SelectField, TextAreaField, TextField, hidden, offer_rename};
use crate::ui::form::{CommandForm, name_form};
use crate::ui::form_base::FormBase;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::effect;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use ledger::id::AnyId;
use ledger::model::authoring::{SectionKey, Suggestion};
use ledger::model::command::CommandResult;
use leptos::ev::MouseEvent;
use leptos::prelude::*;

/// Returns `None` if the form's question does not exist.
pub(super) fn render_form(editor: Editor, form: SheetForm) -> Option<AnyView> {
    let start = find_start(editor, &form)?;
    let action = match form {
        SheetForm::Title => Submission::to::<SetReportTitle>(),
        SheetForm::Add(_) | SheetForm::Unasked(_) => Submission::to::<AddReportSection>(),
        SheetForm::Suggest(_) => Submission::to::<SuggestForReport>(),
        SheetForm::Write(_) | SheetForm::Reword { .. } => Submission::to::<SaveReportSection>(),
    };
    let place = form.to_place().to_string();
    let name = match &form {
        SheetForm::Add(_) => name_new_section(&start.heading),
        SheetForm::Unasked(name) => name.clone(),
        _ => name_form("report", &place),
    };
    let id = format!("edit-{place}");
    let is_saved = close_when_shown(editor, form.clone(), action);
    let (draft_key, has_draft) = (find_key(editor.context, &name), RwSignal::new(false));
    let buttons = render_buttons(editor, &form, has_draft);
    let content = create_base(editor, &name).provide(move || {
        let fields = render_fields(editor, &form, start, action, buttons);
        view! { <CommandForm action name answers_here=true>{fields}</CommandForm> }.into_any()
    });
    let wrapped = view! {
        <div
            class="draft-form screen-only"
            id=id
            data-place=place
            on:input=move |_| has_draft.set(storage::read(&draft_key).is_some())
            on:reset=move |_| is_saved.set(true)
        >
            {content}
        </div>
    };
    Some(wrapped.into_any())
}

/// A draft outlives a suggested section that a colleague dismisses, and its form then starts empty.
fn find_start(editor: Editor, form: &SheetForm) -> Option<FormStart> {
    let screen = editor.screen.read();
    if let SheetForm::Add(Some(position)) = form {
        let question = screen.questions.get(*position)?.clone();
        let (heading, text) = (question.heading, question.text);
        return Some(FormStart { heading, text, ..FormStart::default() });
    }
    let section = form.find_section().and_then(|key| screen.find_section(key));
    Some(section.map(|section| section.start.clone()).unwrap_or_default())
}

fn find_reworded(editor: Editor, form: &SheetForm) -> Option<Suggestion> {
    let SheetForm::Reword { section, suggestion } = form else { return None };
    let screen = editor.screen.read();
    screen.find_section(section)?.suggestions.iter().find(|open| open.key == *suggestion).cloned()
}

/// The base stays that of the opening, until a refusal has named a later change. A kept draft that
/// began from another text is merged with the current one, as in a dialog.
fn create_base(editor: Editor, name: &str) -> FormBase {
    let conflict = RwSignal::new(None);
    let seq = Memo::new(move |_| conflict.with(|_| editor.seq.get_untracked()));
    FormBase { seq: seq.into(), dialog: Some(name.to_owned()), conflict }
}

/// Keeps a saved form open until the sheet has its text, so that the old text never returns.
/// The caller sets the result once the form is reset, which has discarded its draft.
fn close_when_shown(
    editor: Editor,
    form: SheetForm,
    action: Submission<CommandResult>,
) -> RwSignal<bool> {
    let is_saved = RwSignal::new(false);
    effect(move |_| {
        let Some(Ok(result)) = action.value.get() else { return };
        if editor.seq.get() < result.seq {
            editor.catch_up.run(result.seq);
        } else if is_saved.get() {
            editor.close(&form);
        }
    });
    is_saved
}

fn render_fields(
    editor: Editor,
    form: &SheetForm,
    start: FormStart,
    action: Submission<CommandResult>,
    buttons: AnyView,
) -> Vec<AnyView> {
    let (mut shown, mut reworded) = (start.clone(), String::new());
    if let Some(Suggestion { key, heading, text, .. }) = find_reworded(editor, form) {
        (reworded, shown.text) = (key, text);
        if !heading.is_empty() {
            shown.heading = heading;
        }
    }
    let mut fields = match form {
        SheetForm::Title => return vec![render_title_fields(editor, buttons)],
        SheetForm::Add(_) | SheetForm::Unasked(_) => {
            vec![render_heading(&shown, true), render_position(editor)]
        }
        SheetForm::Write(section) | SheetForm::Reword { section, .. } => vec![
            render_heading(&shown, false),
            render_origin(reworded),
            warn_of_change(editor, section.clone(), &start, action),
        ],
        SheetForm::Suggest(_) => {
            let hint = "Write a remark for the author, change the text below, or do both.";
            vec![view! { <TextAreaField name="remark" label="Remark" hint rows=2/> }.into_any()]
        }
    };
    if let Some(key) = form.find_section() {
        fields.extend([
            hidden("section", key),
            hidden("initial[heading]", &start.heading),
            hidden("initial[text]", &start.text),
            hidden("initial[basis]", &start.basis),
        ]);
    }
    fields.push(render_text(editor, form.find_section().cloned(), shown, buttons));
    fields
}

fn render_title_fields(editor: Editor, buttons: AnyView) -> AnyView {
    let title = editor.screen.read().title.clone();
    let owner = editor.screen.read().owner.clone();
    let rename = offer_rename(editor.context);
    view! {
        {hidden("initial_title", &title)} {hidden("initial_owner", &owner)}
        <TextField name="title" label="Title" value=title/>
        {rename}
        <TextField name="owner" label="Owner" value=owner/>
        <div class="cluster">{buttons}</div>
    }
    .into_any()
}

fn render_heading(start: &FormStart, is_required: bool) -> AnyView {
    view! {
        <input
            class="input sheet-heading"
            name="heading"
            aria-label="Heading"
            placeholder=if is_required { "Heading" } else { "Heading (optional)" }
            autocomplete="off"
            value=start.heading.clone()
            required=is_required
        />
    }
    .into_any()
}

/// Names the suggestion that the text began as. It is a text field, because a draft keeps only those.
fn render_origin(suggestion: String) -> AnyView {
    view! { <input hidden name="initial[reworded]" value=suggestion autocomplete="off" data-origin-of="text"/> }
        .into_any()
}

fn render_position(editor: Editor) -> AnyView {
    let mut options = vec![(String::new(), "At the end".to_owned())];
    for section in &editor.screen.read().sections {
        if section.is_shown && section.is_in_outline {
            options.push((section.key.to_string(), format!("Before “{}”", section.name)));
        }
    }
    view! { <SelectField name="before" label="Position" options/> }.into_any()
}

/// The form covers the section, so its author would not see a colleague's save.
fn warn_of_change(
    editor: Editor,
    key: SectionKey,
    start: &FormStart,
    action: Submission<CommandResult>,
) -> AnyView {
    let initial = start.text.clone();
    let is_outdated = Memo::new(move |_| {
        let is_own = action.pending.get() || matches!(*action.value.read(), Some(Ok(_)));
        let screen = editor.screen.read();
        let written = screen.find_section(&key).filter(|section| section.is_written);
        !is_own && written.is_some_and(|section| section.start.text != initial)
    });
    let text = "This section has changed since you began. If you save, both texts are kept.";
    let warning = move || is_outdated.get().then(|| notice(Tone::Warning, text));
    view! { <div role="status">{warning}</div> }.into_any()
}

fn render_text(
    editor: Editor,
    key: Option<SectionKey>,
    start: FormStart,
    buttons: AnyView,
) -> AnyView {
    let FormStart { text, placeholder, .. } = start;
    let hint = move || match &key {
        Some(key) => editor.screen.read().find_section(key).map(|section| section.hint.clone()),
        None => Some("Only the team sees a new section.".to_owned()),
    };
    let buttons = view! {
        <span class="meta needs-script">"Type # to cite or show evidence"</span> {buttons}
    };
    view! {
        <Composer page=editor.context buttons=buttons.into_any() alternative=offer_figure cites_in_brackets=true>
            <TextArea text={text} {..} class="input" name="text" rows="8" aria-label="Text" placeholder=placeholder/>
        </Composer>
        <p class="meta">{hint}</p>
    }
    .into_any()
}

fn offer_figure(item: &str) -> Option<AnyView> {
    let id: AnyId = item.parse().ok()?;
    matches!(id, AnyId::EvidenceId(_) | AnyId::FindingId(_) | AnyId::ActionId(_)).then(|| {
        let (label, markdown) = (format!("Show as figure: {id}"), format!("![]({id})"));
        view! {
            <button type="button" class="menu-item" aria-label=label data-insert=markdown>
                "Show as figure"
            </button>
        }
        .into_any()
    })
}

fn render_buttons(editor: Editor, form: &SheetForm, has_draft: RwSignal<bool>) -> AnyView {
    let submit = if matches!(form, SheetForm::Suggest(_)) { "Suggest" } else { "Done" };
    let form = form.clone();
    let discard = move |event: MouseEvent| {
        if let Some(element) = closest(&event, "form") {
            discard_typed(&element);
        }
        editor.close(&form);
    };
    view! {
        <span class="cluster push">
            <button type="button" class="button quiet needs-script" on:click=discard>
                {move || if has_draft.get() { "Discard draft" } else { "Cancel" }}
            </button>
            <button type="submit" class="button">{submit}</button>
        </span>
    }
    .into_any()
}
