//! The health and limits of the configured sources.

use super::connect::render_source_setup;
use crate::api::admin::{CheckSources, list_source_statuses};
use crate::api::restrictions::LiftRestrictions;
use crate::features::streams::restriction::restriction_notice;
use crate::features::streams::source::name_unsupported;
use crate::format::{capitalize, count, millis, span};
use crate::layout::site_page::{in_site_frame, load_site_page};
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::reactive::resource;
use crate::ui::reload::reloading;
use crate::ui::status::{Tone, badge, notice};
use crate::ui::submission::Submission;
use leptos::prelude::*;
use service_types::records::{Health, Incidents, SourceDescription, SourceStatus};

/// The `Date` header that reveals a source's clock has a resolution of one second.
const MIN_REPORTED_SKEW_MS: i64 = 2000;

#[component]
pub(crate) fn SourcesPage() -> impl IntoView {
    let page = resource(|| (), |()| load_site_page(list_source_statuses()));
    in_site_frame("Sources", page, render)
}

fn render(_: Incidents, initial: Vec<SourceStatus>) -> AnyView {
    let empty = initial.is_empty().then(render_source_setup);
    let check = Submission::to::<CheckSources>();
    let lift = Submission::to::<LiftRestrictions>();
    let sources = reloading(initial, move || {
        check.version.track();
        lift.version.track();
        list_source_statuses()
    });
    view! {
        <header class="page-header">
            <h1>"Sources"</h1>
            <span class="meta">"Defined in the configuration file"</span>
            <CommandForm action=check name="check-sources" class="push">
                <button class="button">"Check now"</button>
            </CommandForm>
        </header>
        {empty}
        {move || sources.read().iter().map(|source| source_card(source, lift)).collect_view()}
    }
    .into_any()
}

fn source_card(status: &SourceStatus, lift: Submission<()>) -> AnyView {
    let source = &status.source;
    let name = source.name.clone();
    let lift = view! {
        <CommandForm action=lift name="lift-restrictions">
            {hidden("source", name)} <button class="button">"Lift"</button>
        </CommandForm>
    };
    view! {
        <section class="card source-status" aria-label=source.name.clone()>
            <header class="card-header"><h2>{source.name.clone()}</h2> {health_badge(source)}</header>
            <div class="card-body stack">
                {restriction_notice(&source.name, status.restriction.clone(), Some(lift.into_any()))}
                {failure_notice(&source.health)}
                {properties(&list_facts(status, source))}
                <details class="disclosure">
                    <summary>"Query limits"</summary> {properties(&source.limits)}
                </details>
            </div>
        </section>
    }
    .into_any()
}

fn health_badge(source: &SourceDescription) -> AnyView {
    match source.health {
        _ if source.recording => badge(Tone::Neutral, Icon::Play, "Recorded demo data"),
        Health::Fails { .. } => badge(Tone::Danger, Icon::Stop, "Failing"),
        _ if source.simulated => badge(Tone::Neutral, Icon::Play, "Simulated data"),
        Health::Unknown => badge(Tone::Unknown, Icon::Ask, "Not checked"),
        Health::Answers { .. } => badge(Tone::Success, Icon::Ok, "Healthy"),
    }
}

fn failure_notice(health: &Health) -> Option<AnyView> {
    let Health::Fails { reason, .. } = health else { return None };
    let content = view! { <b>{capitalize(&reason.what)} ". "</b> {reason.todo.clone()} };
    Some(notice(Tone::Danger, content))
}

fn list_facts(status: &SourceStatus, source: &SourceDescription) -> Vec<(&'static str, String)> {
    let version = source.build.clone().unwrap_or_default();
    let mut facts = vec![("URL", status.url.clone()), ("Version", version)];
    match &source.health {
        Health::Unknown => {}
        Health::Answers { millis: latency, at, skew_millis } => {
            facts.push(("Last check", format!("{} UTC, in {}", at.day_time(), millis(*latency))));
            if let Some(skew) = skew_millis.filter(|skew| skew.abs() >= MIN_REPORTED_SKEW_MS) {
                let direction = if skew > 0 { "ahead" } else { "behind" };
                facts.push(("Clock", format!("{} {direction}", span(skew.abs() * 1000))));
            }
        }
        Health::Fails { reason, since } => {
            facts.push(("Failing since", format!("{} UTC", since.day_time())));
            facts.push(("Error", reason.detail.clone()));
        }
    }
    facts.push(("Queue", capitalize(&count(status.pending_queries, "query", "queries"))));
    facts.push(("Activity", source.activity.clone().unwrap_or_default()));
    facts.push(("Unsupported", name_unsupported(source)));
    facts.push(("Notes", source.notes.clone().unwrap_or_default()));
    facts
}

fn properties(pairs: &[(impl AsRef<str>, String)]) -> AnyView {
    let rows = pairs.iter().filter(|(_, value)| !value.is_empty()).map(|(name, value)| {
        view! { <dt>{capitalize(name.as_ref())}</dt> <dd>{value.clone()}</dd> }
    });
    view! { <dl class="properties">{rows.collect_view()}</dl> }.into_any()
}
