//! Predictions and their outcomes.

use crate::format::capitalize;
use crate::ui::chip::{chip_list, id_chip, named_item};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::item::details::render_cited_by;
use crate::ui::list::CollectView;
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, badge, empty_state, status};
use crate::ui::stream_context::StreamContext;
use crate::ui::time::short_time;
use ledger::id::{AnyId, EvidenceId, PredictionId};
use ledger::model::event::Score;
use ledger::rules::HitRate;
use leptos::prelude::*;
use views::chip::Chips;
use views::hypothesis::HypothesesPage;
use views::prediction::{self, PredictionPage, PredictionRow};

#[component]
pub(crate) fn Predictions(page: Memo<HypothesesPage>) -> impl IntoView {
    let context = expect_context::<StreamContext>();
    let predictions = Memo::new(move |_| page.read().predictions.clone());
    let render_row = move |row: PredictionRow| {
        let can_score = row.scored.is_none() && !context.reads_only.get();
        let (id, score) = (row.id, can_score.then(|| score_button(row.id, "")));
        view! {
            <li class="row multiline">
                {prediction_view(row, context.chips)} {id_chip(id)} {score}
            </li>
        }
    };
    let empty = || {
        empty_state(
            Icon::Target,
            "No test has an expected result",
            "Write down what you expect before you look.",
            None,
        )
    };
    view! {
        <Show when=move || !predictions.read().rows.is_empty() fallback=empty>
            <ul>{move || predictions.get().rows.into_iter().map(render_row).collect_view()}</ul>
        </Show>
        <div class="card-footer">
            <span class="meta grow">{move || describe_hit_rates(&predictions.read(), &context.chips.read())}</span>
            <Show when=move || !context.reads_only.get()>
                {dialog_button("Test an expected result", "button", "new-prediction", &[])}
            </Show>
        </div>
    }
}

fn describe_hit_rates(predictions: &prediction::Predictions, chips: &Chips) -> String {
    let streams = predictions.by_stream.iter().map(|(stream, rate)| (stream.name.clone(), *rate));
    let hypotheses = predictions.by_hypothesis.iter().map(|(id, rate)| {
        let title = chips.get(&AnyId::from(*id)).map(|chip| format!("“{}”", chip.text));
        (title.unwrap_or_else(|| id.to_string()), *rate)
    });
    let rates =
        [("Matched".to_owned(), predictions.all)].into_iter().chain(streams).chain(hypotheses);
    let describe = |(name, HitRate { hits, misses })| {
        (hits + misses > 0).then(|| format!("{name}: {hits} of {}", hits + misses))
    };
    rates.filter_map(describe).collect::<Vec<_>>().join(" · ")
}

pub fn prediction_view(row: PredictionRow, chips: Signal<Chips>) -> AnyView {
    let outcome = score_badge(row.scored.as_ref().map(|scored| scored.score));
    let already_seen = render_already_seen(&row);
    let result = row.scored.map(|scored| {
        let evidence = chip_list(scored.evidence.iter().map(|line| line.id), chips);
        view! { <p><b>"Result: "</b> <InlineProse text=scored.why chips/> " " {evidence}</p> }
    });
    view! {
        <div class="grow stack tight">
            <Prose text=row.text chips/>
            {result}
            <p class="cluster meta">
                {outcome} {already_seen}
                <span>{row.stream.name} " · added " {short_time(row.sealed)}</span>
                {row.hypothesis.map(|id| named_item(id, chips))}
            </p>
        </div>
    }
    .into_any()
}

fn render_already_seen(row: &PredictionRow) -> Option<[AnyView; 2]> {
    let (id, _) = row.already_seen?;
    Some([status(Tone::Warning, Icon::Warn, "Not counted: result already known"), id_chip(id)])
}

/// A row for a list of tests.
pub(super) fn render_as_test(row: PredictionRow, chips: Signal<Chips>, can_write: bool) -> AnyView {
    let (tone, symbol, word) = describe_score(row.scored.as_ref().map(|scored| scored.score));
    let (id, already_seen) = (row.id, render_already_seen(&row));
    let record = (can_write && row.scored.is_none())
        .then(|| dialog_button("Record outcome", "link", "score", &[("item", &id.to_string())]));
    let result = row.scored.map(|scored| {
        let evidence = chip_list(scored.evidence.iter().map(|line| line.id), chips);
        view! { <InlineProse text=scored.why chips/> " " {evidence} }
    });
    view! {
        <li>
            {status(tone, symbol, &capitalize(word))}
            <div>
                {result}
                <div class="meta">
                    "Expected: " <InlineProse text=row.text chips/> " " {id_chip(id)} " " {already_seen}
                </div>
            </div>
            {record}
        </li>
    }
    .into_any()
}

fn describe_score(score: Option<Score>) -> (Tone, Icon, &'static str) {
    match score {
        None => (Tone::Unknown, Icon::Clock, "pending"),
        Some(Score::Hit) => (Tone::Success, Icon::Ok, "matched"),
        Some(Score::Miss) => (Tone::Danger, Icon::No, "missed"),
        Some(Score::NotDecidable) => (Tone::Warning, Icon::Ask, "inconclusive"),
    }
}

/// `None` means that no outcome is recorded yet.
pub fn score_badge(score: Option<Score>) -> AnyView {
    let (tone, symbol, word) = describe_score(score);
    badge(tone, symbol, &format!("Test: {word}"))
}

pub(crate) fn score_button(id: PredictionId, evidence: &str) -> AnyView {
    dialog_button(
        "Record outcome",
        "button",
        "score",
        &[("item", &id.to_string()), ("evidence", evidence)],
    )
}

/// The prediction that was submitted with a query.
#[component]
pub fn Expected(
    prediction: Memo<Option<PredictionRow>>,
    evidence: EvidenceId,
    #[prop(into)] may_score: Signal<bool>,
) -> impl IntoView {
    let chips = expect_context::<StreamContext>().chips;
    move || {
        let row = prediction.get()?;
        let score = (row.scored.is_none() && may_score.get())
            .then(|| score_button(row.id, &evidence.to_string()));
        let mark = id_chip(row.id);
        Some(view! {
            <div class="prediction">{prediction_view(row, chips)} {mark} {score}</div>
        })
    }
}

/// The body of a prediction's page and drawer.
pub fn prediction_page(page: PredictionPage, context: StreamContext) -> AnyView {
    let (row, chips) = (page.row.clone(), context.chips);
    let query = row.concerns.map(|predicted| {
        view! {
            <dt>"Query"</dt> <dd><code>{predicted.query.ask.entered_text().into_owned()}</code></dd>
            <dt>"Time range"</dt> <dd>{predicted.query.window.text()}</dd>
            <dt>"Source"</dt> <dd>{predicted.source}</dd>
        }
    });
    let subject = (!row.about.0.is_empty()).then(|| {
        view! {
            <dt>"Checked with"</dt> <dd><InlineProse text=row.about chips/></dd>
        }
    });
    let scored = row.scored.map(|scored| {
        view! {
            <dt>"Outcome set"</dt>
            <dd>{short_time(scored.at)} {(row.scores > 1).then_some(" (revised)")}</dd>
        }
    });
    view! {
        {prediction_view(page.row, chips)}
        <dl class="properties">
            {subject} {query}
            {row.run.map(|run| view! { <dt>"Result"</dt> <dd>{chip_list([run.id], chips)}</dd> })}
            {scored}
            <dt>"SHA-256"</dt> <dd><code>{row.seal}</code></dd>
        </dl>
        {(!context.reads_only.get()).then(|| view! { <div>{score_button(row.id, "")}</div> })}
        {render_cited_by(page.cited_by, chips)}
    }
    .into_any()
}
