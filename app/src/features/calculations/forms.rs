//! The forms that run a calculation.

use crate::api::calculations::{CalculationData, CompareByLabel, FetchAllLines, RunCalculation};
use crate::features::query::form::{OptionsMenu, QueryControls, QueryText, Syntax};
use crate::format::capitalize;
use crate::ui::field::{SelectField, hidden, stream_choices};
use crate::ui::form::CommandForm;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::query_string::with_param;
use crate::ui::submission::Submission;
use ledger::id::{EvidenceId, StreamKey};
use leptos::html;
use leptos::prelude::*;
use leptos_router::hooks::{use_location, use_query_map};
use service_types::calculations::{Example, Statistic};

const FUNCTIONS: &str = "SQLite, plus median(x), percentile(x, 99), stddev(x), \
    rank_correlation(x, y), time_bucket(time, 60) and regexp_extract(text, pattern).";

pub(super) fn render_comparison_form(
    [first, second]: [EvidenceId; 2],
    labels: &[String],
    stream: &StreamKey,
) -> AnyView {
    let action = Submission::to::<CompareByLabel>();
    let options: Vec<_> = labels.iter().map(|label| (label.clone(), label.clone())).collect();
    let statistics =
        Statistic::ALL.map(|it| (it.as_str().to_owned(), capitalize(it.as_str()))).to_vec();
    let fields = (hidden("stream", stream), hidden("evidence", first), hidden("with", second));
    let submit = NodeRef::<html::Button>::new();
    let form = match labels.is_empty() {
        true => {
            let text = format!("{first} and {second} have no label with a value in common.");
            view! { <p class="meta">{text}</p> }.into_any()
        }
        false => view! {
            <CommandForm action name="compare-by-label" answers_here=true>
                {fields}
                <div class="field-row">
                    <SelectField name="label" label="Label" options/>
                    <SelectField name="statistic" label="Statistic" options=statistics/>
                    <button type="submit" class="button" node_ref=submit>"Compare"</button>
                    {render_progress(action, submit)}
                </div>
            </CommandForm>
        }
        .into_any(),
    };
    render_card("Compare by label", form)
}

/// `inputs` is all the evidence that is chosen on the page.
pub(super) fn render_fetch_form(evidence: EvidenceId, inputs: &[EvidenceId]) -> AnyView {
    let (action, name) = (Submission::to::<FetchAllLines>(), format!("fetch-all-{evidence}"));
    let input = |index: usize| inputs.get(index).map(ToString::to_string).unwrap_or_default();
    let fields =
        (hidden("evidence", evidence), hidden("first", input(0)), hidden("second", input(1)));
    let text = move || if action.pending.get() { "Fetching…" } else { "Fetch all lines" };
    view! {
        <CommandForm action name answers_here=true>
            {fields}
            <div class="cluster">
                <button type="submit" class="button">{text}</button>
                <span class="meta">"Up to 10,000"</span>
            </div>
        </CommandForm>
    }
    .into_any()
}

/// An example is chosen in the URL, so that it works without JavaScript.
pub(super) fn render_sql_form(
    page: PageContext,
    data: &CalculationData,
    examples: Vec<Example>,
    stream: StreamKey,
) -> AnyView {
    let (query, search) = (use_query_map(), use_location().search);
    let (edited, first) = (data.sql.clone(), data.inputs.first().map_or(0, |id| id.0));
    let default = edited.is_none().then_some(0);
    let chosen: Memo<Option<usize>> =
        Memo::new(move |_| query.read().get("example").and_then(|it| it.parse().ok()).or(default));
    let links = examples.iter().enumerate().map(|(index, example)| {
        let href = move || with_param(&search.get(), "example", &index.to_string());
        let is_current = move || (chosen.get() == Some(index)).then_some("true");
        view! { <li><a class="button" href=href aria-current=is_current>{example.title.clone()}</a></li> }
    });
    let links = (!examples.is_empty()).then(|| {
        view! { <ul class="cluster examples" aria-label="Examples">{links.collect_view()}</ul> }
    });
    let second = data.inputs.get(1).map_or(0, |id| id.0);
    let edit = query.read_untracked().get("edit").and_then(|id| id.parse::<EvidenceId>().ok());
    let form = move || {
        let example = chosen.get().and_then(|index| Some((index, examples.get(index)?)));
        // A draft is kept under the form's name.
        let (name, sql) = match example {
            Some((index, it)) => (format!("sql-{first}-{second}-{index}"), it.sql.clone()),
            None => {
                (format!("sql-{}", edit.map_or(0, |id| id.0)), edited.clone().unwrap_or_default())
            }
        };
        untrack(|| render_editor(page, name, sql, stream.0.clone()))
    };
    (form, links).into_any()
}

fn render_editor(page: PageContext, name: String, sql: String, stream: String) -> AnyView {
    let action = Submission::to::<RunCalculation>();
    let options = stream_choices(page);
    let sql = RwSignal::new(sql);
    let syntax = Signal::stored(Syntax::default());
    let placeholder = Signal::stored("e.g. SELECT count(*) FROM E_1".to_owned());
    let text = view! {
        <QueryText text=sql syntax placeholder name="sql" required=true described_by="sql-functions"/>
    }
    .into_any();
    let summary = Signal::stored("SQL".to_owned());
    let run_button = NodeRef::new();
    view! {
        <CommandForm action name class="card query-form" answers_here=true>
            <QueryControls text run_button>
                <OptionsMenu summary>
                    <SelectField name="stream" label="Save in stream" options value=stream/>
                </OptionsMenu>
                {render_progress(action, run_button)}
            </QueryControls>
            <p id="sql-functions" class="meta">{FUNCTIONS}</p>
        </CommandForm>
    }
    .into_any()
}

/// Says that a calculation is running, and offers to cancel it.
fn render_progress(action: Submission<()>, submit: NodeRef<html::Button>) -> AnyView {
    let is_pending = action.pending;
    let status = move || is_pending.get().then_some("Calculating…");
    let cancel = move |_| {
        action.cancel();
        // The button that has the focus is about to disappear.
        let _ = submit.get_untracked().map(|button| button.focus());
    };
    view! {
        <button type="button" class="button" hidden=move || !is_pending.get() on:click=cancel>"Cancel"</button>
        <span class="meta" role="status">{status}</span>
    }
    .into_any()
}

fn render_card(title: &'static str, content: AnyView) -> AnyView {
    view! {
        <section class="card">
            <header class="card-header"><h2>{title}</h2></header>
            <div class="card-body stack">{content}</div>
        </section>
    }
    .into_any()
}
