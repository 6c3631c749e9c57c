//! The playbook checks page.

use super::card::PlaybookCard;
use crate::api::check_defaults::{CheckDefaults, read_check_defaults};
use crate::api::playbooks::{RunChecks, read_playbooks};
use crate::features::charts::time_range::{TimeRangePicker, format_ongoing_range};
use crate::layout::frame::{Tab, in_frame};
use crate::live::live_view;
use crate::ui::as_of::{fetched_time, parse_time_param};
use crate::ui::field::{SelectField, TextField};
use crate::ui::form::{CommandForm, count_successes};
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, button_menu};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{For, Show, effect, resource};
use crate::ui::reload::reloading;
use crate::ui::submission::Submission;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_query_map};
use leptos_router::params::ParamsMap;
use service_types::error::ApiError;
use service_types::playbooks::{
    CheckRun, CheckStatus, PlaybookReport, PlaybookResult, RunSelection,
};
use service_types::records::Page;

const TITLE: &str = "Playbook checks";
const FILES_ONLY: &str = "Uploaded files, any time";
const MAX_LISTED_RUNS: usize = 10;

#[component]
pub(crate) fn PlaybooksPage() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(
        move || slug.get(),
        move |slug| {
            let RunSelection { run, files_only } = query.with_untracked(parse_selection);
            let loading = read_playbooks(slug.clone(), run, files_only, fetched_time(query));
            async move {
                let Page { frame, view: report } = loading.await?;
                Ok::<_, ApiError>(Page { frame, view: (report, read_check_defaults(slug).await?) })
            }
        },
    );
    in_frame(page, || Tab::Other(TITLE.to_owned()), render)
}

fn parse_selection(query: &ParamsMap) -> RunSelection {
    RunSelection {
        run: query.get_str("run").and_then(|id| id.parse().ok()),
        files_only: query.get_str("files_only") == Some("true"),
    }
}

fn render(page: PageContext, (initial, defaults): (PlaybookReport, CheckDefaults)) -> AnyView {
    let report = follow_report(page, initial);
    let runs = Memo::new(move |_| report.with(|report| (report.run.clone(), report.runs.clone())));
    let rules_url = move || {
        let query = runs.read().0.as_ref().map(|run| format!("?run={}", run.id));
        page.path(&format!("playbooks/rules.yml{}", query.unwrap_or_default()))
    };
    // A form is cleared after use, so it is rebuilt with the latest run's stream and filter.
    let CheckDefaults { window, matchers } = defaults;
    let scope = Memo::new(move |_| match runs.get().0 {
        Some(run) => (run.stream.0, run.matchers),
        None => (String::new(), matchers.clone()),
    });
    let (from, to) = window.map(|window| format_ongoing_range(page, window)).unwrap_or_default();
    let (from, to) = (RwSignal::new(from), RwSignal::new(to));
    let form = move || view! { <RunForm page report scope=scope.get() from to/> };
    let can_run = move || page.can_write() && !report.read().streams.is_empty();
    let unavailable = || view! { <p class="meta">"The owner of a live Prometheus stream can run the metric checks."</p> };
    let key = |playbook: &PlaybookResult| (playbook.id.clone(), playbook.suggested);
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header">
                <h1>{TITLE}</h1>
                <a class="button push" href=rules_url rel="external">
                    {icon(Icon::Download)} "Alerting rules"
                </a>
            </header>
            <Show when=can_run fallback=unavailable>{form}</Show>
            <div class="cluster playbook-summary">
                <p class="grow" role="status">{move || report.with(summarize)}</p>
                {move || runs.with(|(shown, all)| run_menu(page, shown.as_ref(), all))}
            </div>
            <For each=move || report.read().playbooks.clone() key=key let(playbook)>
                <PlaybookCard page report initial=playbook/>
            </For>
        </main>
    }
    .into_any()
}

/// Reloads the results when the incident, the selected run or the viewed time changes.
fn follow_report(page: PageContext, initial: PlaybookReport) -> Memo<PlaybookReport> {
    let (query, slug) = (use_query_map(), page.slug());
    let seq =
        live_view(page.frame.with_value(|frame| frame.seq), |incident| Some(incident.state.seq));
    let inputs = Memo::new(move |_| {
        let query = query.get();
        (parse_selection(&query), parse_time_param(&query).and_then(Result::ok), seq.get())
    });
    reloading(initial, move || {
        let (RunSelection { run, files_only }, at, _) = inputs.get();
        let response = read_playbooks(slug.clone(), run, files_only, at);
        async move { response.await.map(|loaded| loaded.view) }
    })
}

fn summarize(report: &PlaybookReport) -> String {
    let checks = || report.playbooks.iter().flat_map(|playbook| &playbook.checks);
    let count = |status: CheckStatus| checks().filter(|check| check.status == status).count();
    let suggested = report.playbooks.iter().filter(|playbook| playbook.suggested);
    let titles: Vec<&str> = suggested.map(|playbook| playbook.title.as_str()).collect();
    let (lacking, total) = (count(CheckStatus::NotEnoughData), checks().count());
    if count(CheckStatus::Running) > 0 {
        "Running checks…".to_owned()
    } else if !titles.is_empty() {
        format!("Suggested: {}", titles.join(" · "))
    } else if lacking == total {
        "No results yet. Run the checks, or upload thread dumps or logs.".to_owned()
    } else {
        format!("No playbook is suggested. {} of {total} checks had enough data.", total - lacking)
    }
}

fn run_menu(page: PageContext, shown: Option<&CheckRun>, all: &[CheckRun]) -> Option<AnyView> {
    let describe = |run: &CheckRun| format!("{} {}", run.window.text(), run.matchers);
    let link = |run: &CheckRun| {
        MenuItem::link(&describe(run), page.path(&format!("playbooks?run={}", run.id)))
    };
    let mut items: Vec<MenuItem> = all.iter().take(MAX_LISTED_RUNS).map(link).collect();
    items.push(MenuItem::link(FILES_ONLY, page.path("playbooks?files_only=true")));
    let face = view! { {shown.map_or(FILES_ONLY.to_owned(), describe)} {icon(Icon::Down)} };
    (!all.is_empty()).then(|| button_menu("Results shown", "button quiet", face.into_any(), items))
}

#[component]
fn RunForm(
    page: PageContext,
    report: Memo<PlaybookReport>,
    scope: (String, String),
    from: RwSignal<String>,
    to: RwSignal<String>,
) -> impl IntoView {
    let PlaybookReport { streams, playbooks, .. } = report.get_untracked();
    let streams: Vec<_> = streams.into_iter().map(|(key, name)| (key.0, name)).collect();
    let mut choices = vec![(String::new(), "All playbooks".to_owned())];
    choices.extend(playbooks.into_iter().map(|playbook| (playbook.id, playbook.title)));
    let (stream, value) = scope;
    let action = Submission::to::<RunChecks>();
    let (successes, navigate) = (count_successes(action), use_navigate());
    effect(move |_| {
        // The URL may select an earlier run.
        if successes.get() > 0 {
            navigate(
                &page.path("playbooks"),
                NavigateOptions { replace: true, scroll: false, ..Default::default() },
            );
        }
    });
    view! {
        <CommandForm action name="run-checks" label="Run checks" class="card" answers_here=true>
            <div class="card-body cluster playbook-form">
                <SelectField name="playbook" label="Playbook" options=choices/>
                <SelectField name="stream" label="Stream" options=streams value=stream/>
                <TextField name="matchers" label="Label filter" is_query=true value placeholder="env=\"prod\""/>
                <TimeRangePicker from to/>
                <button type="submit" class="button primary">{icon(Icon::Play)} "Run checks"</button>
            </div>
        </CommandForm>
    }
}
