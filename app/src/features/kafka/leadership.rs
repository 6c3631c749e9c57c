//! Leadership: who leads how much, beside who stalls. The server makes the sheets of evidence on record; looking asks no source.

use crate::api::leadership::{TakeLeadership, leadership};
use crate::api::proofs::NoteContradiction;
use crate::api::write::{AddMoment, RecordFinding};
use crate::features::evidence::result::{Chart, note_form, value_table};
use crate::features::items::annotations::PinForm;
use crate::features::kafka::snapshots::{
    TakeReading, choice_field, follow_evidence, options_of, part, select_field, text_field,
};
use crate::layout::frame::{PageContext, Tab, in_frame, use_slug};
use crate::live::Live;
use crate::ui::asof::fetched_time;
use crate::ui::chip::{Chip, chip_list};
use crate::ui::count::grouped_len;
use crate::ui::error::FormError;
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use api::error::ApiError;
use api::records::{
    Choice, LeadershipPage, LeadershipParams, LeadershipSection, MissingMinute, NOTHING, Page,
    RunStarted, SectionChart,
};
use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId, Slug, StreamKey};
use ledger::state::{EvidenceKind, Progress, State};
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

/// A wider table goes below its chart.
const MAX_COLUMNS_BESIDE: usize = 6;

/// The page.
#[component]
pub fn LeadershipPageView() -> impl IntoView {
    let slug = use_slug();
    let query = use_query_map();
    let ask =
        Memo::new(move |_| ask_of(|name| query.with(|query| query.get(name).unwrap_or_default())));
    let page = Resource::new_serde_wb(
        move || (slug.get(), ask.get()),
        move |(slug, ask)| async move {
            let view = leadership(slug, ask.clone(), fetched_time(query)).await?;
            Ok::<_, ApiError>(Page { frame: view.frame, view: (ask, view.view) })
        },
    );
    in_frame(page, || Tab::Leadership, body)
}

fn ask_of(field: impl Fn(&str) -> String) -> LeadershipParams {
    LeadershipParams {
        of: field("of"),
        // The time of the address is that of looking back.
        at: field("minute"),
        topics: field("topics"),
        signal: field("signal"),
        beside: field("beside"),
        names: field("names"),
        over: field("over"),
        with: field("with"),
        then: field("then"),
        groups: field("groups"),
    }
}

fn body(context: PageContext, (ask, first): (LeadershipParams, LeadershipPage)) -> AnyView {
    let slug = context.slug();
    let page = RwSignal::new(first);
    let own = slug.clone();
    follow_evidence(page, context, move |at| leadership(own.clone(), ask.clone(), at));
    let chips = part(page, |page| page.chips.clone());
    let stream =
        page.with_untracked(|page| page.stream.clone()).unwrap_or_else(|| StreamKey(String::new()));
    let desk = Desk::new(context, stream, chips);
    provide_context(desk);
    view! {
        <main id="main" class="page" tabindex="-1">
            {head(page, desk)}
            {choices(page)}
            <FormError error=part(page, |page| page.unread.clone())/>
            {missed(page, slug.clone(), desk)}
            {sheets(page, slug, desk)}
            <TakeReading desk question="How many partitions does each broker lead?" form=take_form/>
        </main>
    }
    .into_any()
}

/// What must be seen first.
fn head(page: RwSignal<LeadershipPage>, desk: Desk) -> impl IntoView {
    let (said, advice) =
        (part(page, |page| page.said.clone()), part(page, |page| page.advice.clone()));
    let told = move |ids: Vec<AnyId>| {
        let text = move |id| desk.chips.with(|chips| chips.get(&id).map(|chip| chip.text.clone()));
        ids.into_iter()
            .map(|id| view! { <Chip id chips=desk.chips/> " " {move || text(id)} " " })
            .collect_view()
    };
    let proof = part(page, |page| (page.dumps.clone(), page.shown_by.clone()));
    let proof = move || {
        let (dumps, shown_by) = proof.get();
        let listed = (!dumps.is_empty()).then(|| chip_list(dumps, desk.chips))?;
        Some(view! { <p class="lede">{told(shown_by)} "Thread dumps on record: " {listed}</p> })
    };
    let ended_with = part(page, |page| page.ended_with.clone());
    let ended = move || {
        let ids = Some(ended_with.get()).filter(|ids| !ids.is_empty())?;
        Some(view! { <p class="lede">"Done or changed as a stall ended: " {told(ids)}</p> })
    };
    view! {
        <div class="pagehead">
            <h2>"Leadership"</h2>
            {move || (!said.with(String::is_empty)).then(|| view! { <p class="lede"><b>{said}</b> " " {advice}</p> })}
            {proof}
            {ended}
        </div>
    }
}

/// What is shown, and how to choose otherwise: a plain form, so that every choice has an address.
fn choices(page: RwSignal<LeadershipPage>) -> impl IntoView {
    view! { <Show when=move || page.with(|page| !page.readings.is_empty())>{choice_form(page)}</Show> }
}

/// Says beside the form that its minute is not the one below, and leads to evidence that has it.
fn missed(page: RwSignal<LeadershipPage>, slug: Slug, desk: Desk) -> impl IntoView {
    let missed = part(page, |page| page.missed);
    move || {
        let MissingMinute { of, asked, shown, other } = missed.get()?;
        let other = other.map(|other| {
            let address = format!("/i/{slug}/leadership?of={other}&minute={}", asked.rfc3339());
            view! { " " <a href=address>{format!("Show {} by {other}", asked.short())}</a> }
        });
        Some(view! {
            <p class="hold warn" role="status">
                <Chip id=of chips=desk.chips/>
                {format!(" has no reading at {} UTC. Below is that of {} UTC.", asked.short(), shown.short())}
                {other}
            </p>
        })
    }
}

fn choice_form(page: RwSignal<LeadershipPage>) -> AnyView {
    let ask =
        |field: fn(&LeadershipParams) -> &String| part(page, move |page| field(&page.ask).clone());
    let (readings, signals) =
        (part(page, |page| page.readings.clone()), part(page, |page| page.signals.clone()));
    let names = part(page, |page| page.names.clone());
    let more = page.with_untracked(|LeadershipPage { ask, .. }| {
        !ask.with.is_empty() || !ask.topics.is_empty() || !ask.groups.is_empty()
    });
    view! {
        <form method="get" class="choose">
            {choice_field("of", "Counted by", readings, ask(|ask| &ask.of), None)}
            {text_field("minute", "at", ask(|ask| &ask.at), "2026-09-10 13:30")}
            <button type="submit">"Show"</button>
            <details open=more>
                <summary>"More options"</summary>
                {text_field("topics", "Only topics", ask(|ask| &ask.topics), "a, b or /regex/ or group:name")}
                {choice_or_nothing("signal", "Ranked by", signals, ask(|ask| &ask.signal))}
                {choice_or_nothing("beside", "Second signal", signals, ask(|ask| &ask.beside))}
                {choice_or_nothing("names", "Broker names from", names, ask(|ask| &ask.names))}
                {choice_or_nothing("over", "History from", readings, ask(|ask| &ask.over))}
                {choice_field("with", "Compare with", readings, ask(|ask| &ask.with), Some("nothing"))}
                {text_field("then", "at", ask(|ask| &ask.then), "another minute")}
                {text_field("groups", "Racks or nodes", ask(|ask| &ask.groups), "rack 1: a, b; rack 2: c")}
            </details>
        </form>
    }
    .into_any()
}

/// A choice that can be nothing. Where the page found nothing to choose, it goes on looking.
fn choice_or_nothing(
    name: &'static str,
    words: &'static str,
    choices: Signal<Vec<Choice>>,
    chosen: Signal<String>,
) -> AnyView {
    let options = move || {
        let found_none =
            chosen.with(String::is_empty).then(|| (String::new(), "none found yet".to_owned()));
        let nothing = (NOTHING.to_owned(), NOTHING.to_owned());
        found_none.into_iter().chain([nothing]).chain(choices.with(|all| options_of(all))).collect()
    };
    select_field(name, words, options, chosen)
}

fn sheets(page: RwSignal<LeadershipPage>, slug: Slug, desk: Desk) -> impl IntoView {
    let titles = move || {
        page.with(|page| page.sheets.iter().map(|sheet| sheet.title.clone()).collect::<Vec<_>>())
    };
    let rights = Memo::new(move |_| {
        let own = page
            .with(|page| page.stream.clone())
            .filter(|stream| desk.me.with(|me| me.owns.contains(stream)));
        Rights { writes: !desk.reads_only.get(), own }
    });
    // One that shows the same as before stays, with what was typed below it.
    let sheet = move |title: String| {
        let found = move |_: Option<&_>| {
            page.with(|page| page.sheets.iter().find(|sheet| sheet.title == title).cloned())
        };
        let sheet = Memo::new_with_compare(
            found,
            |before, now| !matches!((before, now), (Some(Some(before)), Some(Some(now))) if before.show_the_same(now)),
        );
        let slug = slug.clone();
        move || {
            let rights = rights.get();
            sheet.get().map(|sheet| view! { <SheetView sheet slug=slug.clone() rights desk/> })
        }
    };
    view! {
        <Show when=move || page.with(|page| page.sheets.is_empty() && page.said.is_empty())>{nothing_counted()}</Show>
        <For each=titles key=Clone::clone children=sheet/>
    }
}

fn nothing_counted() -> AnyView {
    view! {
        <p>
            "Nothing on record says which broker leads which partitions. Take a reading, or paste the output of "
            <code>"kafka-topics --describe"</code>
            " into a stream."
        </p>
    }
    .into_any()
}

/// What the reader may do with a sheet.
#[derive(Clone, PartialEq)]
struct Rights {
    writes: bool,
    /// The stream of the reading, if it is theirs: findings are recorded there.
    own: Option<StreamKey>,
}

#[component]
fn SheetView(sheet: LeadershipSection, slug: Slug, rights: Rights, desk: Desk) -> impl IntoView {
    let Rights { writes, own } = rights;
    let small = sheet.charts.len() > 1;
    let charts = sheet.charts.iter().map(|chart| chart_view(chart, &slug, small)).collect_view();
    let cited = chip_list(sheet.cites.iter().copied(), desk.chips);
    let cites = sheet.cites.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
    let list = |texts: Vec<String>| {
        let lines = texts.into_iter().map(|text| view! { <li>{text}</li> }).collect_view();
        view! { <ul class="meta remarks">{lines}</ul> }
    };
    let remarks = list(sheet.remarks);
    let notes = (!sheet.notes.is_empty())
        .then(|| view! { <details><summary>"How this was counted and judged"</summary>{list(sheet.notes)}</details> });
    let beside = sheet.charts.len() == 1
        && sheet.table.as_ref().is_none_or(|table| table.columns.len() <= MAX_COLUMNS_BESIDE);
    let file = format!("/i/{slug}/leadership/table.csv?{}", sheet.file);
    let table = sheet.table.map(|table| {
        let (first, all) = (table.rows.len(), grouped_len(sheet.rows));
        let open = !small && first <= 30;
        let rows = if first < sheet.rows { format!("the first {first} of {all}") } else { all };
        view! {
            <details open=open>
                <summary>{format!("Table, {rows} rows")}</summary>
                {value_table(table)}
            </details>
            <p><a href=file download="" rel="external">"Table as CSV"</a></p>
        }
    });
    let pin_shows =
        (!sheet.pin_shows.is_empty()).then(|| view! { <p class="meta">{sheet.pin_shows}</p> });
    let pin = sheet
        .pin
        .filter(|_| writes)
        .map(|id| view! { <PinChart id pinned=sheet.pinned/> {pin_shows} });
    // Small charts are all of the first.
    let charted = sheet.cites.first().copied().filter(|_| small);
    let note = charted.and_then(|evidence| note_form(evidence, Sending::to::<AddMoment>()));
    let mark = |(id, at, words): &(AnyId, Micros, String)| {
        let (id, own) = (*id, words.clone());
        let words = move || {
            if own.is_empty() {
                desk.chips.with(|chips| Some(chips.get(&id)?.text.clone()))
            } else {
                Some(own.clone())
            }
        };
        view! { <li>{at.short()} " " <Chip id chips=desk.chips/> " " {words}</li> }
    };
    let marked = sheet.marked.iter().map(mark).collect_view();
    let marked = (!sheet.marked.is_empty()).then(
        || view! { <p class="meta">"Marked on the charts:"</p> <ul class="marked">{marked}</ul> },
    );
    let claim = sheet
        .claim
        .zip(own.filter(|_| writes))
        .map(|(claim, stream)| view! { <ClaimForm claim cites=cites.clone() stream/> });
    let clash =
        sheet.clash.filter(|_| writes).map(|text| view! { <ClashForm text sides=cites.clone()/> });
    view! {
        <section class="sect">
            <h3>{sheet.title}</h3>
            <p class="meta">{sheet.about} " " {cited}</p>
            <div class=if beside { "beside-table" } else { "" }>
                <figure class="fig">
                    <div class=if small { "sm" } else { "" }>{charts}</div>
                    <figcaption>{sheet.said}</figcaption>
                    {remarks}
                    {notes}
                    {pin}
                    {note}
                </figure>
                <div>{table}</div>
            </div>
            {marked}
            {claim}
            {clash}
        </section>
    }
}

fn chart_view(chart: &SectionChart, slug: &Slug, small: bool) -> AnyView {
    let address = format!("/i/{slug}/leadership/chart");
    let view = view! { <Chart address query=chart.query.clone() sentence=chart.said.clone() small dated=true/> };
    let file = format!("/i/{slug}/leadership/chart.svg?file=true&{}", chart.query);
    if small {
        let title = chart.title.clone();
        return view! { <div><h4>{title}</h4> {view}</div> }.into_any();
    }
    view! {
        <div class="scroll" tabindex="0" role="group" aria-label="Chart, scrolls sideways on a small screen">
            {view}
        </div>
        <p><a href=file download="" rel="external">"Chart as SVG"</a></p>
    }
    .into_any()
}

/// Puts the chart of evidence into the post-mortem, or leaves it out again.
#[component]
fn PinChart(id: EvidenceId, pinned: bool) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let now = Memo::new(move |_| {
        live.shown(|room| room.map_or(pinned, |room| room.state.pinned.contains(&id.into())))
    });
    move || view! { <PinForm id=id.into() pinned=now.get()/> }
}

/// What the ranking says, as a finding with one key.
#[component]
fn ClaimForm(claim: String, cites: String, stream: StreamKey) -> impl IntoView {
    let record = Sending::to::<RecordFinding>();
    let made = move || record.made().map(|id| format!("Recorded as {id}."));
    view! {
        <CommandForm action=record name="ranking" answers_here=true>
            <input type="hidden" name="stream" value=stream.0/>
            <input type="hidden" name="evidence" value=cites/>
            <div class="fact">
                <input type="text" name="text" value=claim required autocomplete="off" data-key="f" aria-label="What the ranking shows"/>
                <button type="submit">"Record finding"</button>
            </div>
            <p class="meta saved" role="status">{made}</p>
        </CommandForm>
    }
}

/// Readings that disagree, as a contradiction with one key.
#[component]
fn ClashForm(text: String, sides: String) -> impl IntoView {
    let note = Sending::to::<NoteContradiction>();
    let made = move || note.made().map(|id| format!("Noted as {id}."));
    view! {
        <CommandForm action=note name="clash" answers_here=true>
            <input type="hidden" name="sides" value=sides/>
            <div class="fact">
                <input type="text" name="text" value=text required autocomplete="off" aria-label="How the readings disagree"/>
                <button type="submit">"Note as contradiction"</button>
            </div>
            <p class="meta saved" role="status">{made}</p>
        </CommandForm>
    }
}

/// `None` while the query is queued or running.
fn describe_result(state: &State, id: EvidenceId) -> Option<String> {
    let EvidenceKind::Run(run) = &state.evidence.get(&id)?.what else { return None };
    match &run.progress {
        Progress::Pending => None,
        Progress::Answered(answered) => Some(answered.summary.headline.phrase()),
        Progress::Ended { .. } => Some("stopped without a result".to_owned()),
    }
}

/// The form that asks the source of an own stream.
fn take_form(streams: ViewFn) -> AnyView {
    let take = Sending::to::<TakeLeadership>();
    let live = use_context::<Live>().unwrap_or_default();
    let result = move |id| live.shown(|room| describe_result(&room?.state, id));
    let said = move || match take.value.get() {
        Some(Ok(RunStarted::InLine { evidence, .. })) => Some(match result(evidence) {
            Some(result) => format!("Recorded as {evidence}: {result}."),
            None => format!("Queued as {evidence}."),
        }),
        Some(Ok(RunStarted::NotSent { reason, .. })) => {
            Some(format!("Not sent: {}. {}", reason.what, reason.todo))
        }
        _ => None,
    };
    view! {
        <CommandForm action=take name="take-leadership">
            <p class="choose">
                <label>"Stream " <select name="stream">{streams.run()}</select></label>
                <label>
                    "Reading "
                    <select name="what">
                        <option value="leaders">"partitions led per broker"</option>
                        <option value="counts">"partitions led, as each broker counts"</option>
                        <option value="partitions">"who leads each partition, to see which moved"</option>
                        <option value="names">"broker addresses"</option>
                        <option value="follower">"FetchFollower local time, which shows stalls"</option>
                        <option value="idle">"idle share of network processors, which shows blocked brokers"</option>
                        <option value="queue">"length of the request queue"</option>
                        <option value="noleader">"partitions without a leader"</option>
                        <option value="followers">"under-replicated partitions"</option>
                        <option value="scrapes">"whether the leadership metrics could be scraped"</option>
                        <option value="moves">"when leadership moved, to mark the charts and the timeline"</option>
                    </select>
                </label>
                <label>"Topics, regex " <input type="text" name="topics" autocomplete="off" placeholder="all"/></label>
                <label>"Topics of consumer group " <input type="text" name="group" autocomplete="off" placeholder="none"/></label>
                <label>"Only series with " <input type="text" name="only" autocomplete="off" placeholder="cluster=\"prod\""/></label>
                <label>"From " <input type="text" name="from" autocomplete="off" placeholder="optional"/></label>
                <label>"to " <input type="text" name="to" autocomplete="off" placeholder="now"/></label>
                <button type="submit">"Take reading"</button>
            </p>
            <p class="meta">"Inquest checks which known metrics the source has."</p>
            <p class="meta" role="status">{said}</p>
        </CommandForm>
    }
    .into_any()
}
