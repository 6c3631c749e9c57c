//! Dialogs that add, edit and import timeline entries.

use super::bulk_entry::PasteForm;
use super::category::type_choices;
use super::import::ImportForm;
use crate::api::timeline::{NameMilestone, SaveEntry};
use crate::features::files::upload::FileField;
use crate::features::hypotheses::dialogs::annotate;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{
    RadioGroup, SelectField, TextAreaField, TextField, hidden, options, stream_choices,
};
use crate::ui::page::PageContext;
use crate::ui::picker::ItemPicker;
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use crate::ui::time::{local_zone_name, use_wall_clock};
use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId, StreamKey, TimelineEntryId};
use ledger::model::event::{EntryType, Milestone, Precision, TimelineEntryKind};
use ledger::model::state::{State, TimelineEntry};
use ledger::rules::{likely_duplicate, milestone_times};
use ledger::text::one_line;
use leptos::context::Provider;
use leptos::prelude::*;
use views::chip::Chips;
use views::timeline_items::Category;

const END_HINT: &str = "Enter “open” if ongoing.";
const MAX_MERGE_CHOICES: usize = 8;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let (state, page) = (request.state, request.page);
    Some(match request.name {
        "new-entry" => Dialog::new("Add timeline entry", render_form(page, Draft::new(request))),
        "edit-entry" => {
            let entry = state.moments.get(&request.parse::<TimelineEntryId>("item")?)?;
            Dialog::new("Edit timeline entry", render_form(page, Draft::of(state, entry)))
        }
        "merge-entry" => {
            merge(state, state.moments.get(&request.parse::<TimelineEntryId>("item")?)?)
        }
        "milestone" => set_milestone(request.parse("item")?),
        "milestone-time" => set_time(state, request.param("milestone")?)?,
        "paste-entries" => Dialog::new("Paste entries", view! { <PasteForm page/> }).wide(),
        "longest-gaps" => super::gaps::build_dialog(request),
        "import-file" => import_file(page),
        "set-level" => super::level::build_dialog(
            state,
            state.evidence.get(&request.parse::<EvidenceId>("item")?)?.id,
        ),
        "import-entries" => {
            let evidence: EvidenceId = request.parse("item")?;
            let stream = state.evidence.get(&evidence)?.stream.clone();
            Dialog::new("Add entries to the timeline", view! { <ImportForm evidence stream/> })
                .wide()
        }
        _ => return None,
    })
}

/// The initial values of the entry form.
#[derive(Default)]
struct Draft {
    id: Option<TimelineEntryId>,
    text: String,
    title: String,
    at: String,
    until: String,
    precision: Option<Precision>,
    entry_type: &'static str,
    /// Whether an alert would be the first entry to mark the detection.
    lacks_detection: bool,
    stream: String,
    evidence: String,
}

impl Draft {
    /// Unless the link names a time, it is when the dialog opened, because typing the text takes a while.
    fn new(request: &DialogRequest<'_>) -> Self {
        Self {
            at: request
                .param("time")
                .map_or_else(|| use_wall_clock().get_untracked().day_time(), str::to_owned),
            lacks_detection: !request.state.milestones.contains_key(&Milestone::Detected),
            evidence: request.param("evidence").unwrap_or_default().to_owned(),
            ..Self::default()
        }
    }

    fn of(state: &State, entry: &TimelineEntry) -> Self {
        let time = entry.occurred;
        let cited = entry
            .cites
            .iter()
            .filter(|cite| matches!(cite.id, AnyId::EvidenceId(_)) && cite.is_evidential());
        let cited = cited.map(|cite| {
            cite.line.map_or_else(|| cite.id.to_string(), |line| format!("{}:{line}", cite.id))
        });
        Self {
            id: Some(entry.id),
            text: entry.text.clone(),
            title: state.title(entry.id).unwrap_or_default().to_owned(),
            at: time.at.day_time(),
            until: if time.open {
                "open".to_owned()
            } else {
                time.until.map(Micros::day_time).unwrap_or_default()
            },
            precision: Some(time.precision),
            entry_type: match Category::of(state, entry.id.into(), entry.kind.into()) {
                Category::Typed(entry_type) => entry_type.as_str(),
                Category::Event | Category::Retraction => "",
            },
            lacks_detection: false,
            stream: entry.stream.as_ref().map(|stream| stream.0.clone()).unwrap_or_default(),
            evidence: cited.collect::<Vec<_>>().join(", "),
        }
    }
}

fn render_form(page: PageContext, draft: Draft) -> AnyView {
    let Draft {
        id,
        text,
        title,
        at,
        until,
        precision,
        entry_type,
        lacks_detection,
        stream,
        evidence,
    } = draft;
    let (name, submit) = match id {
        Some(id) => (format!("edit-{id}"), "Save"),
        None => ("entry".to_owned(), "Add entry"),
    };
    let hint = local_zone_name().map(|zone| format!("Add “local” for {zone}."));
    // Marks a default that changes each time, so that a saved draft still applies.
    let stamped = id.is_none().then(|| at.clone());
    let chosen = RwSignal::new(String::new());
    let offer_detection = move |event| {
        let is_alert = event_target_value(&event) == EntryType::Alert.as_str();
        if is_alert && lacks_detection && chosen.read_untracked().is_empty() {
            chosen.set(Milestone::Detected.as_str().to_owned());
        }
    };
    let milestone = id.is_none().then(|| {
        let field = move || {
            let (options, value) = (or_none(milestone_choices()), chosen.get());
            view! { <SelectField name="milestone" label="Milestone" options value/> }
        };
        let remember = move |event| *chosen.write_untracked() = event_target_value(&event);
        view! { <div on:change=remember>{field}</div> }
    });
    // A correction can change the stream but not remove it.
    let streams =
        if stream.is_empty() { or_none(stream_choices(page)) } else { stream_choices(page) };
    view! {
        <DialogForm action={Submission::to::<SaveEntry>()} name submit>
            {id.map(|id| hidden("entry", id))}
            <TextAreaField name="text" label="What happened?" value=text rows=2 required=true/>
            <div class="columns">
                <label class="field">
                    <b>"Time (UTC)"</b>
                    <input class="input" name="at" value=at data-stamped=stamped required/>
                    {hint.map(|text| view! { <span class="meta">{text}</span> })}
                </label>
                <TextField name="until" label="End (optional)" value=until hint=END_HINT/>
            </div>
            <div class="columns">
                <div on:change=offer_detection>
                    <SelectField name="entry_type" label="Type" options=type_choices() value=entry_type/>
                </div>
                {milestone}
            </div>
            <ItemPicker name="evidence" label="Evidence (optional)" kinds="E" value=evidence/>
            <details>
                <summary>"More options"</summary>
                <div class="stack">
                    <TextField name="title" label="Short title" value=title/>
                    {precision_field(precision.unwrap_or(Precision::Minute))}
                    <SelectField name="stream" label="Stream" options=streams value=stream/>
                </div>
            </details>
        </DialogForm>
    }
    .into_any()
}

pub fn precision_field(selected: Precision) -> impl IntoView {
    let label = |precision| match precision {
        Precision::Second => "To the second",
        Precision::Minute => "To the minute",
        Precision::Day => "To the day",
        Precision::About => "Approximate",
        Precision::Between => "Sometime between start and end",
    };
    let options = options(&Precision::ALL.map(|precision| (precision.as_str(), label(precision))));
    view! { <SelectField name="precision" label="Precision" options value=selected.as_str()/> }
}

/// The type of pasted or imported entries.
pub fn kind_choice(selected: TimelineEntryKind) -> impl IntoView {
    let options = options(&[("moment", "Event"), ("change", "Change"), ("alert", "Alert")]);
    view! { <SelectField name="kind" label="Type" options value=selected.as_str()/> }
}

pub(super) fn or_none(choices: Vec<(String, String)>) -> Vec<(String, String)> {
    [options(&[("", "None")]), choices].concat()
}

fn milestone_choices() -> Vec<(String, String)> {
    options(&Milestone::ALL.map(|milestone| (milestone.as_str(), milestone.label())))
}

fn set_milestone(id: TimelineEntryId) -> Dialog {
    let action = Submission::to::<NameMilestone>();
    let form = view! {
        <DialogForm action name=format!("milestone-{id}") submit="Set milestone">
            {hidden("moment", id)}
            <RadioGroup name="milestone" label="Milestone" options=milestone_choices()/>
        </DialogForm>
    };
    Dialog::new("Set the entry as a milestone", form)
}

/// Adds the entry of a milestone that has none. The onset has the dialog of the impact instead.
fn set_time(state: &State, name: &str) -> Option<Dialog> {
    let time = milestone_times(state).into_iter().find(|time| time.milestone.as_str() == name)?;
    let (label, name) = (time.milestone.label(), time.milestone.as_str());
    let entry_type = match time.milestone {
        Milestone::Onset => return None,
        Milestone::Detected => EntryType::Alert,
        Milestone::Responding => EntryType::Investigation,
        Milestone::Mitigated => EntryType::Mitigation,
        Milestone::Resolved => EntryType::Recovery,
    };
    let value = time.at.map(Micros::day_time).unwrap_or_default();
    let shown = time.at.map(|at| hidden("shown", at.0));
    let form = view! {
        <DialogForm action={Submission::to::<SaveEntry>()} name=format!("time-{name}") submit="Save">
            {hidden("text", label)} {hidden("milestone", name)}
            {hidden("entry_type", entry_type.as_str())} {shown}
            <TextField name="at" label="Time (UTC)" value required=true/>
        </DialogForm>
    };
    Some(Dialog::new(label, form))
}

/// Offers the entries that are closest in time, with a likely duplicate selected.
fn merge(state: &State, entry: &TimelineEntry) -> Dialog {
    let title = "Merge timeline entry".to_owned();
    let likely = likely_duplicate(state, entry.id).map(|original| original.id);
    let mut others: Vec<_> = state
        .timeline_entries()
        .filter(|other| other.id != entry.id && !state.is_retracted(other.id))
        .collect();
    if others.is_empty() {
        return Dialog::new(title, view! { <p class="card-body">"There is no other entry."</p> });
    }
    others.sort_by_key(|other| {
        (Some(other.id) != likely, other.occurred.at.0.abs_diff(entry.occurred.at.0))
    });
    let describe = |entry: &TimelineEntry| {
        format!("{} · {}", entry.occurred.short(), one_line(&entry.text, 100))
    };
    let closest = others.into_iter().take(MAX_MERGE_CHOICES);
    let options: Vec<_> = closest.map(|other| (other.id.to_string(), describe(other))).collect();
    let (value, text) = (likely.map(String::from).unwrap_or_default(), describe(entry));
    let fields = view! {
        <p class="prose">{text}</p>
        <RadioGroup name="value" label="Keep this entry instead" options value/>
    };
    annotate(title, "Merge", (entry.id.into(), "merged_into"), fields.into_any())
}

fn import_file(page: PageContext) -> Dialog {
    let context = StreamContext::new(page, StreamKey(String::new()), Signal::stored(Chips::new()));
    let content = view! {
        <div class="card-body stack">
            <p>"The file is saved as evidence. You choose its entries in the next step."</p>
            <Provider value=context><FileField choose=page/></Provider>
        </div>
    };
    Dialog::new("Import a chat, CSV or log", content)
}
