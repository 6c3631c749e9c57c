//! The commits between the two versions of a deploy, those around a changed setting, and those to a
//! service's files.

use super::page::Leads;
use crate::features::code::links::{
    CodeLinks, LOG_QUERY, choose_code_stream, find_code_run, lacks_target,
};
use crate::features::evidence::notices::render_problems;
use crate::features::evidence::result::{has_result, load_result, render_result};
use crate::features::query::requested::take_own_run_request;
use crate::live::{Live, live_view};
use crate::ui::chip::id_chip;
use crate::ui::list::CollectView;
use crate::ui::reactive::effect;
use evidence::display::format_count;
use evidence::query::code::{abbreviate, field};
use evidence::time::{Micros, Window};
use ledger::id::{EvidenceId, StreamKey};
use ledger::model::state::State;
use leptos::prelude::*;
use service_types::changes::{Event, EventKind, keep_own_commits, write_configuration_query};
use service_types::records::{ResultContent, ResultView};
use views::describe_result;

/// A setting can do no harm for days, until a restart or more load brings it out.
const CONFIGURATION_DAYS: i64 = 14;
/// A pipeline commonly builds and ships a commit within this time.
const BEFORE_DEPLOY_SECS: i64 = 3_600;
/// Some tools commit the new version only after they have deployed it.
const AFTER_DEPLOY_SECS: i64 = 60;

/// Lists some commits of a service.
#[derive(Clone)]
pub(super) struct CommitQuery {
    pub stream: StreamKey,
    pub text: String,
    service: String,
    /// Such as `from 1.2.0 to 1.3.0`.
    scope: String,
    /// Set if the commits are chosen by their time.
    pub window: Option<Window>,
    /// The time around the change. The commits to the configuration belong to none.
    pub around: Option<Window>,
}

impl CommitQuery {
    /// `None` without a code stream, and for a change that is neither a setting nor has revisions.
    pub fn find(leads: Leads, change: &Event) -> Option<Self> {
        let around = Some(Window {
            start: change.at.plus_secs(-change.uncertainty_secs - BEFORE_DEPLOY_SECS),
            end: change.at.plus_secs(AFTER_DEPLOY_SECS),
        });
        if change.kind == EventKind::Setting && !has_replayed_code(leads) {
            return Some(Self {
                stream: choose_stream(leads, &change.subject)?,
                text: LOG_QUERY.to_owned(),
                service: change.subject.clone(),
                scope: "around the change of the setting".to_owned(),
                window: around,
                around,
            });
        }
        let (before, after) = change.find_revisions()?;
        let (old, new) = change.find_versions().unwrap_or((&before, &after));
        Some(Self {
            stream: choose_stream(leads, &change.subject)?,
            text: change.write_commit_query()?,
            service: change.subject.clone(),
            scope: if change.is_quoted() {
                format!("at {}", change.after)
            } else {
                format!("from {old} to {new}")
            },
            window: None,
            around,
        })
    }

    /// The query to use if the repository lacks the deploy's revisions, or the service's files.
    fn to_fallback(&self) -> Self {
        let scope = if self.around.is_some() {
            "around the deploy, because its versions were not found in git".to_owned()
        } else {
            format!("to any file in {CONFIGURATION_DAYS} days")
        };
        let window = self.around.or(self.window);
        Self { text: LOG_QUERY.to_owned(), scope, window, ..self.clone() }
    }

    /// The commits to a service's files, such as its configuration, in the days before `end`.
    pub fn of_configuration(leads: Leads, service: &str, end: Micros) -> Option<Self> {
        if has_replayed_code(leads) {
            return None;
        }
        Some(Self {
            stream: choose_stream(leads, service)?,
            text: write_configuration_query(service)?,
            service: service.to_owned(),
            scope: format!("to files with its name, in {CONFIGURATION_DAYS} days"),
            window: Some(Window { start: end.plus_secs(-CONFIGURATION_DAYS * 86_400), end }),
            around: None,
        })
    }
}

/// A replayed source has no answer to a query whose time depends on the scan.
fn has_replayed_code(leads: Leads) -> bool {
    let sources = leads.page.sources.read_untracked();
    sources.iter().any(|card| card.recording && card.descriptor().has_code())
}

fn choose_stream(leads: Leads, service: &str) -> Option<StreamKey> {
    untrack(|| choose_code_stream(leads.page, &leads.shared.read().code_streams, service))
}

/// Opening the row runs a change's query or a fallback, if the viewer owns the stream and nobody has
/// run it. Any other query runs only after a click that asks for it.
pub(super) fn render_commits(leads: Leads, query: CommitQuery, is_open: Signal<bool>) -> AnyView {
    let live = use_context::<Live>().unwrap_or_default();
    let CommitQuery { stream, text, window, .. } = query.clone();
    let needs_fallback = Memo::new(move |_| {
        let has_failed = |state: &State| {
            find_code_run(state, &stream, &text, window)
                .is_some_and(|(id, _)| lacks_target(state, id))
        };
        is_open.get()
            && live.with_displayed(|incident| {
                incident.is_some_and(|incident| has_failed(&incident.state))
            })
    });
    let commits = move || {
        let chosen = if needs_fallback.get() { query.to_fallback() } else { query.clone() };
        untrack(|| render_query(leads, chosen, is_open))
    };
    commits.into_any()
}

fn render_query(leads: Leads, query: CommitQuery, is_open: Signal<bool>) -> AnyView {
    let links = CodeLinks::new(leads.page, query.stream.clone(), Some(Callback::new(|()| ())))
        .within(query.window);
    let query = StoredValue::new(query);
    let live = use_context::<Live>().unwrap_or_default();
    let is_ready =
        Memo::new(move |_| is_open.get() && live.with_displayed(|incident| incident.is_some()));
    let run = Memo::new(move |_| {
        let query = query.read_value();
        let find = || {
            live.with_displayed(|incident| {
                find_code_run(&incident?.state, &query.stream, &query.text, query.window)
            })
        };
        if is_ready.get() { find() } else { None }
    });
    effect(move |was_tried: Option<bool>| {
        if was_tried == Some(true) || !is_ready.get() {
            return was_tried == Some(true);
        }
        untrack(|| {
            let CommitQuery { stream, text, around, .. } = query.get_value();
            let is_owner = leads.page.header.read().me.owns.contains(&stream);
            let is_automatic = around.is_some() || text == LOG_QUERY;
            let is_wanted = take_own_run_request(&text) || is_owner && is_automatic;
            if run.get().is_none() && is_wanted && links.may_query() {
                links.open(&text, None);
            }
        });
        true
    });
    let evidence = Memo::new(move |_| run.get().map(|(evidence, _)| evidence));
    let list = move || match evidence.get() {
        Some(evidence) => untrack(|| render_list(leads, query.get_value(), evidence)),
        None => view! { <h4>{format!("Commits {}", query.read_value().scope)}</h4> }.into_any(),
    };
    let link = move || {
        let has_result = run.get().is_some_and(|(_, is_usable)| is_usable);
        let text = query.get_value().text;
        if has_result {
            None
        } else {
            Some(links.render_as("link", text, "Show commits".to_owned()))
        }
    };
    view! { <div class="stack tight">{list} {link}</div> }.into_any()
}

fn render_list(leads: Leads, query: CommitQuery, id: EvidenceId) -> AnyView {
    let outcome = live_view(None, move |incident| {
        Some(Some(describe_result(&incident.state, incident.state.evidence.get(&id)?)))
    });
    let is_ready = Memo::new(move |_| outcome.read().as_ref().is_some_and(has_result));
    let result = load_result(id, is_ready.into());
    let problems = move || outcome.read().as_ref().map(render_problems);
    let links = CodeLinks::new(leads.page, query.stream.clone(), None);
    let shows_all = RwSignal::new(query.around.is_none());
    let commits = move || {
        let CommitQuery { service, scope, window, .. } = &query;
        let loaded = result.get();
        let Some(Ok(ResultView { holds: ResultContent::Lines { lines, .. }, .. })) = &loaded else {
            let heading = format!("Commits {scope} ");
            return view! { <h4>{heading} {id_chip(id)}</h4> {render_result(loaded, "", None)} }
                .into_any();
        };
        let listed =
            if shows_all.get() { lines.iter().collect() } else { keep_own_commits(lines, service) };
        let heading = format!("{} {scope} ", format_count(listed.len(), "commit"));
        let others = lines.len() - listed.len();
        let more = (others > 0).then(|| {
            let text = format!("Show {} outside {service}", format_count(others, "commit"));
            view! { <p><button type="button" class="link" on:click=move |_| shows_all.set(true)>{text}</button></p> }
        });
        let items = listed.into_iter().map(|line| {
            let hash = abbreviate(line.find_field(field::COMMIT).unwrap_or_default());
            let label = if line.message.is_empty() { hash } else { &line.message };
            let link = links.render(format!("show {hash}"), None, label.to_owned());
            let is_removed = line.find_field(field::SIDE) == Some(field::LEFT_SIDE);
            let mark = match line.at.filter(|_| window.is_some()) {
                Some(at) => format!(" {} ", at.short()),
                None if is_removed => " (removed) ".to_owned(),
                None => " ".to_owned(),
            };
            view! { <li><code>{hash.to_owned()}</code> {mark} {link}</li> }
        });
        view! { <h4>{heading} {id_chip(id)}</h4> <ul class="commit-list">{items.collect_view()}</ul> {more} }
            .into_any()
    };
    view! { {commits} {problems} }.into_any()
}
