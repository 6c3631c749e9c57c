//! The page for a new incident: the past alerts, and a form in which only the title is required.

use super::alert::{alert_import, find_input};
use super::past_alerts::{load_alert_list, past_alerts};
use crate::api::alerts::StartIncident;
use crate::api::people::list_colleagues;
use crate::features::admin::connect::render_source_setup;
use crate::layout::site_page::{in_site_frame, load_site_page};
use crate::markup::fragments::AlertList;
use crate::ui::error::FormError;
use crate::ui::field::{Checkbox, SelectField, TextAreaField, TextField, options};
use crate::ui::form::{command_id, form_error};
use crate::ui::list::CollectView;
use crate::ui::reactive::resource;
use crate::ui::submission::Submission;
use leptos::html;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::records::{Colleague, Incidents, SourceDescription};

const SEVERITIES: [(&str, &str); 5] = [
    ("1", "SEV 1 (highest)"),
    ("2", "SEV 2"),
    ("3", "SEV 3"),
    ("4", "SEV 4"),
    ("5", "SEV 5 (lowest)"),
];
/// The stream of an incident for which none was chosen, because questions and findings need one.
const DEFAULT_STREAM: &str = "Responders";
const SUGGESTED_STREAMS: [&str; 5] =
    [DEFAULT_STREAM, "Application logs", "Code review", "Thread dumps", "Broker logs"];

/// What the page offers to choose from.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Choices {
    colleagues: Vec<Colleague>,
    alerts: AlertList,
    /// The filter with which the alerts were listed.
    filter: String,
}

#[component]
pub fn NewIncidentPage() -> impl IntoView {
    let query = use_query_map();
    let filter = move || query.read().get("filter").unwrap_or_default();
    let page = resource(filter, |filter| load_site_page(load_choices(filter)));
    in_site_frame("New incident", page, |site, choices| new_incident("New incident", site, choices))
}

pub(super) async fn load_choices(filter: String) -> Result<Choices, ApiError> {
    Ok(Choices {
        colleagues: list_colleagues().await?,
        alerts: load_alert_list(filter.clone()).await,
        filter,
    })
}

/// The form comes first, so that a list that is still growing never moves it.
pub(super) fn new_incident(heading: &'static str, site: Incidents, choices: Choices) -> AnyView {
    let has_source = !site.sources.is_empty();
    let hint = view! { <p>"Pick an alert, even an old one, to see what changed around it."</p> };
    let beside_form = if has_source {
        past_alerts(choices.alerts, choices.filter)
    } else {
        render_source_setup()
    };
    view! {
        <header class="page-header">
            <h1>{heading}</h1>
            {has_source.then_some(hint)}
            <a class="link push" href="/connect-alertmanager">"Connect Alertmanager"</a>
        </header>
        <div class="with-rail new-incident">
            {incident_form(site, choices.colleagues)} {beside_form}
        </div>
    }
    .into_any()
}

fn incident_form(site: Incidents, mut colleagues: Vec<Colleague>) -> AnyView {
    let Incidents { me, sources, command_seed, .. } = site;
    colleagues.retain(|colleague| colleague.id != me.actor.id);
    let create = Submission::to::<StartIncident>();
    let form = NodeRef::<html::Form>::new();
    let edits = RwSignal::new(0);
    let command = move || command_id(&command_seed, "open", edits.get()).0;
    let submit = move |event| create.submit(&event);
    view! {
        <form
            class="card"
            method="post"
            action=create.url
            node_ref=form
            on:submit=submit
            on:input=move |_| *edits.write() += 1
        >
            <input type="hidden" name="command_id" value=command/>
            <input type="hidden" name="default_stream" value=DEFAULT_STREAM/>
            <header class="card-header"><h2>"Start with a title"</h2></header>
            <div class="card-body stack">
                {title_fields()}
                {source_fields(sources)}
                {people_fields(form, colleagues)}
                <Checkbox name="private" label="Private: only members can see it"/>
                {alert_import(form)}
                {optional_fields()}
                <FormError error=form_error(create)/>
            </div>
            <div class="card-footer">
                <button type="submit" class="button primary push">"Create incident"</button>
            </div>
        </form>
    }
    .into_any()
}

fn title_fields() -> AnyView {
    let example = "Checkout returns 500 errors";
    view! {
        <label class="field">
            <b>"Title"</b>
            <input class="input" name="title" placeholder=example maxlength=200 required autofocus/>
        </label>
        <SelectField name="severity" label="Severity" options=options(&SEVERITIES) value="2"/>
    }
    .into_any()
}

fn source_fields(sources: Vec<SourceDescription>) -> AnyView {
    if sources.is_empty() {
        let text = "No sources are configured. You can still attach files and links as evidence.";
        return view! { <p class="meta">{text}</p> }.into_any();
    }
    let has_real_source = sources.iter().any(|source| find_demo_kind(source).is_none());
    let choices = sources.into_iter().map(|source| {
        let kind = find_demo_kind(&source);
        let checked = kind.is_none() || !has_real_source;
        let label = match kind {
            Some(kind) => format!("{} ({kind})", source.name),
            None => source.name.clone(),
        };
        view! { <Checkbox name="sources[]" label value=source.name checked/> }
    });
    choice_group("Sources", choices.collect_view().into_any())
}

/// `None` for a real source.
fn find_demo_kind(source: &SourceDescription) -> Option<&'static str> {
    source.recording.then_some("recorded").or(source.simulated.then_some("simulated"))
}

/// Solo mode is on until an investigator is selected.
fn people_fields(form: NodeRef<html::Form>, colleagues: Vec<Colleague>) -> AnyView {
    let update_solo = move |_| {
        if let Some(solo) = find_input(form, "[name=solo]") {
            solo.set_checked(find_input(form, "[name='members[]']:checked").is_none());
        }
    };
    let investigators = (!colleagues.is_empty()).then(|| {
        let choices = colleagues.into_iter().map(|Colleague { id, name }| {
            view! { <Checkbox name="members[]" label=name value=id.0/> }
        });
        let group = choice_group("Investigators", choices.collect_view().into_any());
        view! { <div on:change=update_solo>{group}</div> }
    });
    let label = "Solo mode: I coordinate and also run the queries";
    view! { {investigators} <Checkbox name="solo" label value="yes" checked=true/> }.into_any()
}

fn optional_fields() -> AnyView {
    let streams =
        SUGGESTED_STREAMS.map(|name| view! { <Checkbox name="usual[]" label=name value=name/> });
    view! {
        <details class="disclosure">
            <summary>"More details"</summary>
            <div class="stack">
                <TextField name="onset" label="Impact began (UTC)" placeholder="17:40 or now-20m"/>
                <TextAreaField name="description" label="Description"/>
                <TextAreaField name="labels" label="Labels" placeholder="name=value, one per line"/>
                {choice_group("Streams without a source", streams.collect_view().into_any())}
                <TextAreaField name="streams" label="Other streams" placeholder="One per line"/>
            </div>
        </details>
    }
    .into_any()
}

fn choice_group(legend: &'static str, choices: AnyView) -> AnyView {
    view! {
        <fieldset class="field">
            <legend><b>{legend}</b></legend>
            <div class="choice-grid">{choices}</div>
        </fieldset>
    }
    .into_any()
}
