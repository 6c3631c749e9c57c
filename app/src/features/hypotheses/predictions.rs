//! Predictions: sealed before anyone looks, scored by a person afterwards.

use crate::api::proofs::{ScorePrediction, SealPrediction};
use crate::features::items::details::{cited_by_view, stream_link};
use crate::ui::chip::Chip;
use crate::ui::field::stream_options;
use crate::ui::form::CommandForm;
use crate::ui::outcome::OutcomeBadge;
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf};
use ledger::event::Score;
use ledger::id::{EvidenceId, PredictionId, StreamKey};
use ledger::rules::HitRate;
use ledger::view::chip::Chips;
use ledger::view::hypothesis::HypothesesPage;
use ledger::view::prediction::{PredictionPage, PredictionRow, ScoredRow};
use leptos::prelude::*;

/// All predictions of an incident, those without a score first.
#[component]
pub fn PredictionList(
    /// The page.
    page: Memo<HypothesesPage>,
    /// The streams that predict: address and name.
    streams: Memo<Vec<(StreamKey, String)>>,
) -> impl IntoView {
    let desk = expect_context::<Desk>();
    let ids = Memo::new(move |_| {
        page.with(|page| page.predictions.rows.iter().map(|row| row.id).collect::<Vec<_>>())
    });
    let row =
        move |id| page.with(|page| page.predictions.rows.iter().find(|row| row.id == id).cloned());
    let unscored = move |id| {
        page.with(|page| {
            page.predictions.rows.iter().any(|row| row.id == id && row.scored.is_none())
        }) && !desk.reads_only.get()
    };
    view! {
        <section class="sect" aria-labelledby="h-predictions">
            <h2 id="h-predictions">"Predictions"</h2>
            <p class="meta">
                "Written before anyone looked at the data. Inquest can vouch only for the queries run here, not for what somebody saw elsewhere."
            </p>
            {move || page.with(rates_view)}
            <Show when=move || !desk.reads_only.get()>
                <SealForm streams/>
            </Show>
            <For each=move || ids.get() key=|id| *id let(id)>
                <article class="hyp" id=id.to_string() aria-label=format!("Prediction {id}")>
                    {move || row(id).map(|row| prediction_view(row, desk.chips))}
                    <Show when=move || unscored(id)>
                        <ScoreForm id evidence=String::new()/>
                    </Show>
                </article>
            </For>
        </section>
    }
}

/// The scores, all together, per stream and per hypothesis.
fn rates_view(page: &HypothesesPage) -> Option<impl IntoView + use<>> {
    let of = &page.predictions;
    if of.rows.is_empty() {
        return None;
    }
    let row = |name: String, rate: &HitRate| view! { <tr><th scope="row">{name}</th> <td class="num">{rate.hits}</td> <td class="num">{rate.misses}</td></tr> };
    let streams =
        of.by_stream.iter().map(|(stream, rate)| row(stream.name.clone(), rate)).collect_view();
    let hypotheses =
        of.by_hypothesis.iter().map(|(id, rate)| row(id.to_string(), rate)).collect_view();
    Some(view! {
        <div class="scroll" tabindex="0" role="group" aria-label="Scores of predictions, scroll sideways on a small screen">
            <table>
                <caption class="vh">"Hits and misses of predictions"</caption>
                <thead>
                    <tr>
                        <th scope="col">"Of"</th>
                        <th scope="col">"Hits"</th>
                        <th scope="col">"Misses"</th>
                    </tr>
                </thead>
                <tbody>{row("all".to_owned(), &of.all)} {streams} {hypotheses}</tbody>
            </table>
        </div>
    })
}

/// A prediction: what was expected, when that was sealed, and how it turned out.
pub fn prediction_view(row: PredictionRow, chips: Signal<Chips>) -> AnyView {
    let follows = row.hypothesis.map(|id| view! { ", follows from " <Chip id chips/> });
    let concerns = row.concerns.map(|concerned| {
        let window = concerned.query.window.text();
        view! { <pre class="evq">{concerned.query.ask.text().to_owned()} "\n" <b>{window}</b> " on " {concerned.source}</pre> }
    });
    let about = (!row.about.0.is_empty())
        .then(|| view! { <p class="meta">"Concerns " <InlineProse text=row.about chips/></p> });
    let came = row.run.map(|line| {
        let shown = line.shown;
        view! { <p class="meta">"The run it was sealed with: " <Chip id=line.id chips/> " " <OutcomeBadge shown/></p> }
    });
    let sealed = match row.already_seen {
        None => view! { <span class="meta">"sealed before any run on record here, "</span> }.into_any(),
        Some((id, executed)) => view! {
            <span class="st st-warn">"already seen"</span>
            <span class="meta">
                " in " <Chip id chips/> " " {executed.map(|at| view! { <TimeOf at form=Form::Short/> })} ", so it does not count; sealed "
            </span>
        }
        .into_any(),
    };
    let seal = row.seal.get(..12).unwrap_or_default().to_owned();
    let again = (row.scores > 1).then(|| view! { <p class="meta">{format!("Scored {} times; the latest counts.", row.scores)}</p> });
    view! {
        <p>
            <Chip id=row.id chips/>
            " "
            {score_words(row.scored.as_ref().map(|scored| scored.score))}
            " "
            {sealed}
            <span class="meta">
                <TimeOf at=row.sealed form=Form::Full/> " by " {stream_link(&row.stream)} {follows} ", seal " <code title=row.seal>{seal}</code>
            </span>
        </p>
        <Prose text=row.text chips/>
        {concerns}
        {about}
        {came}
        {row.scored.map(|scored| scored_view(scored, chips))}
        {again}
    }
    .into_any()
}

/// How a prediction came; none: nobody said yet.
pub fn score_words(score: Option<Score>) -> impl IntoView {
    let (class, words) = match score {
        None => ("st st-unk", "not scored"),
        Some(Score::Hit) => ("st st-good", "hit"),
        Some(Score::Miss) => ("st st-stop", "miss"),
        Some(Score::NotDecidable) => ("st st-unk", "not decidable"),
    };
    view! { <span class=class>{words}</span> }
}

fn scored_view(scored: ScoredRow, chips: Signal<Chips>) -> impl IntoView {
    let evidence = scored
        .evidence
        .into_iter()
        .map(|line| {
            let shown = line.shown;
            view! { <li><Chip id=line.id chips/> " " <OutcomeBadge shown/> " " <span class="meta">{line.reads}</span></li> }
        })
        .collect_view();
    view! {
        <div class="hold flat">
            <p class="meta">"Scored " <TimeOf at=scored.at form=Form::Full/></p>
            <ul class="refuters">{evidence}</ul>
            <Prose text=scored.why chips/>
        </div>
    }
}

/// Seals what is expected of something that is to come: a dump, a reading, a deploy.
#[component]
fn SealForm(streams: Memo<Vec<(StreamKey, String)>>) -> impl IntoView {
    let seal = Sending::to::<SealPrediction>();
    let options = stream_options(streams);
    view! {
        <details class="edit">
            <summary>"Seal a prediction"</summary>
            <CommandForm action=seal name="seal">
                <p class="meta">"To predict a query's result, fill in \"I expect\" above its Run button. Use this form for dumps and readings still to come."</p>
                <label>
                    "What is expected"
                    <textarea name="text" rows="2" required placeholder="a value with its tolerance, a ranking, frame names, a direction"></textarea>
                </label>
                <label>"What will show it" <input type="text" name="about" required autocomplete="off" placeholder="the next thread dump of broker A"/></label>
                <label>"Follows from" <input type="text" name="hypothesis" autocomplete="off" placeholder="H-3 (optional)"/></label>
                <label>"Predicted by stream" <select name="stream">{options}</select></label>
                <button type="submit">"Seal it"</button>
            </CommandForm>
        </details>
    }
}

/// What a run was expected to give. The form that scores it stays as it is typed when the record above it says more.
#[component]
pub fn Expected(
    /// What was expected, if anything was.
    prediction: Memo<Option<PredictionRow>>,
    /// The run.
    evidence: EvidenceId,
    /// Whether it can be scored already, by whoever looks.
    #[prop(into)]
    may_score: Signal<bool>,
) -> impl IntoView {
    let desk = expect_context::<Desk>();
    let unscored = Memo::new(move |_| {
        let unscored = prediction
            .with(|row| row.as_ref().filter(|row| row.scored.is_none()).map(|row| row.id));
        unscored.filter(|_| may_score.get())
    });
    view! {
        <Show when=move || prediction.with(Option::is_some)>
            <div class="hold flat">
                {move || prediction.get().map(|row| prediction_view(row, desk.chips))}
                {move || unscored.get().map(|id| view! { <ScoreForm id evidence=evidence.to_string()/> })}
            </div>
        </Show>
    }
}

/// Says how a prediction turned out.
#[component]
pub fn ScoreForm(
    /// Which prediction.
    id: PredictionId,
    /// The evidence to begin with.
    evidence: String,
) -> impl IntoView {
    let score = Sending::to::<ScorePrediction>();
    let option = |value: &'static str, words: &'static str| {
        view! {
            <label class="plain">
                <input type="radio" name="score" value=value required/>
                {words}
            </label>
        }
    };
    view! {
        <details class="edit">
            <summary>{format!("Score {id}")}</summary>
            <CommandForm action=score name=format!("score-{id}")>
                <input type="hidden" name="prediction" value=id.to_string()/>
                <fieldset>
                    <legend>"Did it turn out as expected?"</legend>
                    {option("hit", "hit")}
                    {option("miss", "miss")}
                    {option("not_decidable", "not decidable")}
                </fieldset>
                <label>
                    "Evidence collected after the seal"
                    <input type="text" name="evidence" autocomplete="off" placeholder="E-17 E-18" value=evidence/>
                </label>
                <label>"Explanation" <input type="text" name="why" autocomplete="off" placeholder="optional, unless it can't be decided"/></label>
                <button type="submit">"Score"</button>
            </CommandForm>
        </details>
    }
}

/// The permanent page of a prediction.
pub fn prediction_page(page: PredictionPage, desk: Desk) -> AnyView {
    let id = page.row.id;
    let run = page.row.run.as_ref().map_or_else(String::new, |line| line.id.to_string());
    let score = (!desk.reads_only.get()).then(|| view! { <ScoreForm id evidence=run/> });
    view! {
        <h2 class="named">{format!("Prediction {id}")}</h2>
        <div class="file">{prediction_view(page.row, desk.chips)} {score}</div>
        {cited_by_view(page.cited_by, desk.chips)}
    }
    .into_any()
}
