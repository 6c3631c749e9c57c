//! The forms that open on the sheet.

use super::Editor;
use crate::api::report_editor::{
    AddReportSection, SaveReportSection, SetReportTitle, SuggestForReport,
};
use crate::features::note::composer::Composer;
use crate::markup::report_screen::{FormStart, SheetForm};
use crate::ui::field::{SelectField, TextAreaField, TextField, hidden};
use crate::ui::form::{CommandForm, name_form};
use crate::ui::form_base::FormBase;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::effect;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use ledger::id::AnyId;
use ledger::model::authoring::SectionKey;
use ledger::model::command::CommandResult;
use leptos::prelude::*;

/// Returns `None` if the form's section or suggestion does not exist.
pub(super) fn render_form(editor: Editor, form: SheetForm) -> Option<AnyView> {
    let start = find_start(editor, &form)?;
    let action = match form {
        SheetForm::Title => Submission::to::<SetReportTitle>(),
        SheetForm::Add(_) => Submission::to::<AddReportSection>(),
        SheetForm::Suggest(_) => Submission::to::<SuggestForReport>(),
        SheetForm::Write(_) | SheetForm::Accept { .. } => Submission::to::<SaveReportSection>(),
    };
    let name = match form {
        // The position of a question changes when another is answered.
        SheetForm::Add(_) => name_form("new-section", &start.heading),
        _ => name_form("report", &form.to_string()),
    };
    let id = format!("edit-{form}");
    let is_saved = close_when_shown(editor, form.clone(), action);
    let content = create_base(editor, &name).provide(move || {
        let fields = render_fields(editor, &form, start, action);
        view! { <CommandForm action name answers_here=true>{fields}</CommandForm> }.into_any()
    });
    let wrapped = view! {
        <div class="draft-form screen-only" id=id on:reset=move |_| is_saved.set(true)>{content}</div>
    };
    Some(wrapped.into_any())
}

fn find_start(editor: Editor, form: &SheetForm) -> Option<FormStart> {
    let screen = editor.screen.read();
    match form {
        SheetForm::Title | SheetForm::Add(None) => Some(FormStart::default()),
        SheetForm::Add(Some(position)) => {
            let question = screen.questions.get(*position)?.clone();
            Some(FormStart {
                heading: question.heading,
                text: question.text,
                ..FormStart::default()
            })
        }
        SheetForm::Write(key) | SheetForm::Suggest(key) => {
            Some(screen.find_section(key)?.start.clone())
        }
        SheetForm::Accept { section, suggestion } => {
            let section = screen.find_section(section)?;
            let offered = section.suggestions.iter().find(|open| open.key == *suggestion)?;
            let mut start = FormStart { text: offered.text.clone(), ..section.start.clone() };
            if !offered.heading.is_empty() {
                start.heading.clone_from(&offered.heading);
            }
            Some(start)
        }
    }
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
) -> Vec<AnyView> {
    let buttons = render_buttons(editor, form);
    let mut fields = match form {
        SheetForm::Title => return vec![render_title_fields(editor, buttons)],
        SheetForm::Add(_) => vec![render_heading(&start, true), render_position(editor)],
        SheetForm::Write(key) => {
            vec![render_heading(&start, false), warn_of_change(editor, key.clone(), &start, action)]
        }
        SheetForm::Accept { suggestion, .. } => {
            vec![render_heading(&start, false), hidden("initial[suggestion]", suggestion)]
        }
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
    fields.push(render_text(editor, form.find_section().cloned(), start, buttons));
    fields
}

fn render_title_fields(editor: Editor, buttons: AnyView) -> AnyView {
    let title = editor.screen.read().title.clone();
    let owner = editor.screen.read().owner.clone();
    view! {
        {hidden("initial_title", &title)} {hidden("initial_owner", &owner)}
        <TextField name="title" label="Title" value=title/>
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

fn render_buttons(editor: Editor, form: &SheetForm) -> AnyView {
    let submit = match form {
        SheetForm::Suggest(_) => "Suggest",
        SheetForm::Accept { .. } => "Accept",
        _ => "Done",
    };
    let form = form.clone();
    view! {
        <span class="cluster push">
            <button type="button" class="button quiet needs-script" on:click=move |_| editor.close(&form)>
                "Cancel"
            </button>
            <button type="submit" class="button">{submit}</button>
        </span>
    }
    .into_any()
}
