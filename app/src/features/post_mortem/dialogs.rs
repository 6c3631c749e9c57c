//! Dialogs for the post-mortem and its follow-ups.

use super::editor::drafts::list_drafts;
use super::export::join_names;
use crate::api::document::{CloseFollowUp, SetAlias};
use crate::api::post_mortem::{AcceptForCustomers, PublishVersion, SaveFollowUp};
use crate::api::read::changed_since;
use crate::api::report_editor::{CommentOnReport, EditReport};
use crate::markup::report_screen::SheetForm;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::error::FormError;
use crate::ui::field::{RadioGroup, SelectField, TextAreaField, TextField, hidden, options};
use crate::ui::list::CollectView;
use crate::ui::picker::ItemPicker;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use ledger::id::FollowUpId;
use ledger::model::authoring::{ReportEdit, SectionKey};
use ledger::model::command::ReportField;
use ledger::model::event::{Profile, Role};
use ledger::model::state::FollowUp;
use ledger::text::{Prose, one_line};
use leptos::prelude::*;
use report::{CustomerDraft, Difference, describe_correction};
use serde_json::json;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    match request.name {
        "restore-section" => restore_section(request),
        "customer-text" => Some(review_customer_text(request)),
        "ask-for-review" => Some(ask_for_review(request)),
        "comment-on-report" => Some(comment_on_report()),
        "follow-up" if request.param("item").is_none() => Some(add_follow_up()),
        "follow-up" => edit_follow_up(request),
        "close-follow-up" => request.parse("item").map(close_follow_up),
        "figure" => super::figure_dialog::change_figure(request),
        "alias" => Some(add_alias()),
        "publish" => Some(publish(request)),
        "compare-version" => compare_version(request),
        _ => None,
    }
}

fn review_customer_text(request: &DialogRequest<'_>) -> Dialog {
    let CustomerDraft { title, text: draft, .. } = CustomerDraft::of(request.state);
    let accepted = request.state.report_text(ReportField::CustomerText);
    let value = match accepted {
        Some(accepted) if request.param("from") != Some("draft") => accepted.to_owned(),
        _ => draft,
    };
    let hint = match accepted {
        None => "Markdown. Check it for internal names. IDs and links will be removed.",
        Some(_) => "To start again from the incident's record, accept an empty text.",
    };
    let action = Submission::to::<AcceptForCustomers>();
    let form = view! {
        <DialogForm action name="customer-text" submit="Accept for customers">
            <TextField name="title" label="Title" value=title required=true/>
            <TextAreaField name="text" label="Text" value hint rows=18/>
        </DialogForm>
    };
    Dialog::new("Text for customers", form).wide()
}

fn restore_section(request: &DialogRequest<'_>) -> Option<Dialog> {
    let section = SectionKey::from(request.param("section")?);
    let title = format!("Restore “{}”", request.state.name_section(&section));
    let edit = json!(ReportEdit::Restore { section, base: Some(request.state.seq) });
    let form = view! {
        <DialogForm action={Submission::to::<EditReport>()} name="restore-section" submit="Restore" danger=true>
            {hidden("edit", edit)}
            <p>
                "The section will follow the record again. The text that was typed in it is kept \
                 beneath it, but the changes to its figures and rows are discarded."
            </p>
        </DialogForm>
    };
    Some(Dialog::new(title, form))
}

fn ask_for_review(request: &DialogRequest<'_>) -> Dialog {
    const TITLE: &str = "Ask for review";
    let mut options = Vec::new();
    for (person, role) in &request.page.header.read_untracked().members {
        if !person.is_me && !person.agent && *role != Role::Reader {
            let edit = ReportEdit::AskForReview { reviewer: person.id.clone() };
            options.push((json!(edit).to_string(), person.name.clone()));
        }
    }
    if options.is_empty() {
        let advice = view! {
            <p class="card-body">
                "No other person can write in this incident. Invite a reviewer on the page "
                <a href=request.page.path("people")>"People"</a> "."
            </p>
        };
        return Dialog::new(TITLE, advice);
    }
    let form = view! {
        <DialogForm action={Submission::to::<EditReport>()} name="ask-for-review" submit="Ask">
            <SelectField name="edit" label="Reviewer" options/>
            <p class="meta">"The request appears in their inbox."</p>
        </DialogForm>
    };
    Dialog::new(TITLE, form)
}

fn comment_on_report() -> Dialog {
    let hint = "This ends your review without an approval. A comment is never printed.";
    let form = view! {
        <DialogForm action={Submission::to::<CommentOnReport>()} name="comment-on-report" submit="Send">
            <TextAreaField name="text" label="Comment" hint rows=5 required=true/>
        </DialogForm>
    };
    Dialog::new("Comment on the report", form)
}

fn add_follow_up() -> Dialog {
    let fields = follow_up_fields(None);
    let form = view! {
        <DialogForm action={Submission::to::<SaveFollowUp>()} name="follow-up" submit="Add">
            {fields}
            <ItemPicker name="form[answers]" label="Addresses" kinds="FH" single=true/>
        </DialogForm>
    };
    Dialog::new("Add follow-up", form)
}

fn edit_follow_up(request: &DialogRequest<'_>) -> Option<Dialog> {
    let id: FollowUpId = request.parse("item")?;
    let task: &FollowUp = request.state.follow_ups.get(&id)?;
    let fields = follow_up_fields(Some(task));
    let (action, name) = (Submission::to::<SaveFollowUp>(), format!("assign-{id}"));
    let form = view! {
        <DialogForm action name submit="Save">
            {hidden("form[id]", id)} {fields}
        </DialogForm>
    };
    Some(Dialog::new("Edit follow-up", form))
}

fn follow_up_fields(task: Option<&FollowUp>) -> AnyView {
    let text = task.map(|task| task.text.clone()).unwrap_or_default();
    let (owner, ticket) =
        task.map(|task| (task.owner.clone(), task.ticket.clone())).unwrap_or_default();
    let due = task
        .and_then(|task| Some(task.due?.rfc3339().split_once('T')?.0.to_owned()))
        .unwrap_or_default();
    let priority = task.map(|task| task.priority.clone()).unwrap_or_default();
    let mut priorities = options(&[("", "None"), ("P1", "P1"), ("P2", "P2"), ("P3", "P3")]);
    if priorities.iter().all(|(value, _)| *value != priority) {
        priorities.push((priority.clone(), priority.clone()));
    }
    view! {
        <TextAreaField name="form[text]" label="Task" value=text rows=2 required=true/>
        <TextField name="form[owner]" label="Owner" value=owner placeholder="Team or role"/>
        <div class="columns">
            <SelectField name="form[priority]" label="Priority" options=priorities value=priority/>
            <TextField name="form[due]" label="Due" kind="date" value=due/>
        </div>
        <TextField name="form[ticket]" label="Ticket URL" kind="url" value=ticket/>
    }
    .into_any()
}

fn close_follow_up(id: FollowUpId) -> Dialog {
    let outcomes = options(&[("true", "Done"), ("false", "Dropped")]);
    let (action, name) = (Submission::to::<CloseFollowUp>(), format!("close-{id}"));
    let form = view! {
        <DialogForm action name submit="Close follow-up">
            {hidden("follow_up", id)}
            <RadioGroup name="done" label="Outcome" options=outcomes/>
            <TextField name="why" label="Reason" hint="Required if it was dropped."/>
        </DialogForm>
    };
    Dialog::new(format!("Close {id}"), form)
}

fn add_alias() -> Dialog {
    let form = view! {
        <DialogForm action={Submission::to::<SetAlias>()} name="alias" submit="Add">
            <TextField name="name" label="Internal name" placeholder="db-prod-7" required=true/>
            <TextField name="alias" label="Replace with" placeholder="a database" required=true/>
        </DialogForm>
    };
    Dialog::new("Add alias", form)
}

fn publish(request: &DialogRequest<'_>) -> Dialog {
    let correction = describe_correction(request.state, Profile::Internal)
        .map(|text| view! { <p class="notice warning">{text}</p> });
    let audience = request.param("for").unwrap_or("internal").to_owned();
    let audiences = options(&[
        ("internal", "Internal"),
        ("management", "Management"),
        ("customer", "Customer"),
    ]);
    let appendices = request.param("appendices");
    let appendices = appendices
        .map_or_else(|| join_names(&request.state.list_chosen_appendices()), str::to_owned);
    let reminder = request
        .state
        .list_suggestions()
        .iter()
        .any(|open| !open.value.is_replaced)
        .then_some(" The suggestions that nobody has accepted are left out.");
    let required = !request.state.published.is_empty();
    let drafts = warn_of_drafts(request);
    let form = view! {
        <DialogForm action={Submission::to::<PublishVersion>()} name="publish" submit="Publish">
            {correction}
            {hidden("appendices", appendices)}
            <SelectField name="profile" label="Audience" options=audiences value=audience/>
            <TextField name="why" label="What changed" required/>
            <p class="meta">"This saves a version for sign-off and download. Nothing is sent." {reminder}</p>
            {drafts}
        </DialogForm>
    };
    Dialog::new("Publish a version", form)
}

/// Only the browser knows the drafts, so the server's rendering of the dialog names none.
fn warn_of_drafts(request: &DialogRequest<'_>) -> Option<AnyView> {
    let drafts = if cfg!(feature = "hydrate") { list_drafts(request.page) } else { Vec::new() };
    let name = |key: &SectionKey| format!("“{}”", request.state.name_section(key));
    let names: Vec<String> = drafts
        .iter()
        .map(|draft| match &draft.place {
            SheetForm::Title => "the title".to_owned(),
            SheetForm::Add(_) | SheetForm::Unasked(_) => "a new section".to_owned(),
            SheetForm::Suggest(section) => format!("a suggestion for {}", name(section)),
            SheetForm::Write(section) | SheetForm::Reword { section, .. } => name(section),
        })
        .collect();
    let warning = format!("Your unsaved drafts are left out: {}.", names.join(", "));
    (!names.is_empty()).then(|| notice(Tone::Warning, warning))
}

fn compare_version(request: &DialogRequest<'_>) -> Option<Dialog> {
    let (version, slug): (u32, _) = (request.parse("version")?, request.page.slug());
    let changes = LocalResource::new(move || changed_since(slug.clone(), version));
    let content = move || {
        changes.get().map(|result| match result {
            Ok(changes) if changes.is_empty() => view! { <p>"Nothing has changed."</p> }.into_any(),
            Ok(changes) => changes.into_iter().map(render_change).collect_view().into_any(),
            Err(error) => view! { <FormError error/> }.into_any(),
        })
    };
    let body = view! {
        <div class="card-body stack version-changes" tabindex="0">
            <Suspense fallback=|| "Loading…">{content}</Suspense>
        </div>
    };
    Some(Dialog::new(format!("Changes since version {version}"), body).wide())
}

fn render_change(Difference { section, was, now }: Difference) -> AnyView {
    let plain = |text: Prose| one_line(&text.0, usize::MAX);
    let removed = was.map(plain).map(|text| view! { <del>{text}</del> });
    let added = now.map(plain).map(|text| view! { <ins>{text}</ins> });
    view! { <div class="stack tight"><b>{section}</b> {removed} {added}</div> }.into_any()
}
