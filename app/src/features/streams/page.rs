//! A stream's page: its questions, the query runner with what came back, its findings file.

use crate::api::read;
use crate::features::evidence::card::Cell;
use crate::features::evidence::material::MaterialForms;
use crate::features::evidence::result::{AnswerMap, Answers, read_answers};
use crate::features::findings::list::Findings;
use crate::features::query::editor::{Door, NamedWindows, Runner};
use crate::features::query::fields::{Draft, Fields, moment_text};
use crate::features::query::history::Tries;
use crate::features::query::paste::{Pasted, is_for, query_in};
use crate::features::questions::list::Questions;
use crate::features::streams::owner::Owner;
use crate::features::streams::source::Source;
use crate::features::streams::upload_token::UploadToken;
use crate::layout::frame::{PageContext, Tab, in_frame, use_slug};
use crate::live::live_view;
use crate::ui::asof::{NotYet, fetched_time};
use crate::ui::pager::{Pager, use_page_number};
use crate::ui::prose::InlineProse;
use crate::ui::stream_context::Desk;
use api::error::ApiError;
use api::records::{Page, ParsedPaste};
use evidence::time::Micros;
use ledger::id::{EvidenceId, QuestionId, Slug, StreamKey};
use ledger::view::parts::ResultKind;
use ledger::view::stream::{Chain, PagedStream, StreamPage, paginate_stream};
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_params_map, use_query_map};
use leptos_router::params::ParamsMap;
use serde::{Deserialize, Serialize};

/// How many chains are shown with their answers; the table below names all.
const CELLS: usize = 8;

/// A stream's page. All fields of the runner stand in the address, so that a link to a query can be sent.
#[component]
pub fn StreamPageView() -> impl IntoView {
    let slug = use_slug();
    let params = use_params_map();
    let query = use_query_map();
    let stream = Memo::new(move |_| StreamKey(params.read().get("stream").unwrap_or_default()));
    let pasted =
        query.with_untracked(|query| query.get("paste")).filter(|text| !text.trim().is_empty());
    let (findings, runs) = (use_page_number("findings"), use_page_number("runs"));
    let page = Resource::new_serde_wb(
        move || (slug.get(), stream.get(), (findings.get(), runs.get())),
        move |(slug, stream, pages)| load(slug, stream, pages, pasted.clone(), fetched_time(query)),
    );
    in_frame(
        page,
        move || Tab::Stream(stream.get()),
        move |context, loaded| bench(context, loaded, query),
    )
}

/// A stream's page with what was read for it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Loaded {
    stream: PagedStream,
    /// What the address brought along to be read.
    paste: Option<ParsedPaste>,
    /// The answers of the cells that are shown.
    answers: AnswerMap,
}

async fn load(
    slug: Slug,
    stream: StreamKey,
    (findings, runs): (usize, usize),
    pasted: Option<String>,
    at: Option<Micros>,
) -> Result<Page<Loaded>, ApiError> {
    let Page { frame, view } = read::stream_page(slug.clone(), stream, findings, runs, at).await?;
    let paste = match pasted {
        // What can't be read is said beside the field; the page is there in any case.
        Some(text) => read::read_paste(Some(slug.clone()), text).await.ok(),
        None => None,
    };
    let shown = view.page.tries.iter().take(CELLS).map(|chain| &chain.latest);
    let answered = shown
        .filter(|row| !matches!(row.shown.sign, ResultKind::Pending | ResultKind::Ended { .. }))
        .filter_map(|row| row.id)
        .collect();
    let answers = read_answers(&slug, answered).await;
    Ok(Page { frame, view: Loaded { stream: view, paste, answers } })
}

/// The three columns.
fn bench(context: PageContext, loaded: Loaded, query: Memo<ParamsMap>) -> AnyView {
    let Loaded { stream: first, paste, answers } = loaded;
    let key = first.page.card.key.clone();
    let source_name = first.page.card.source.clone();
    let me = context.me();
    let paged = {
        let (key, findings, runs) = (key.clone(), first.findings.pin(), first.runs.pin());
        live_view(first, move |room| {
            paginate_stream(&room.state, &room.names, &me, &key, findings, runs)
        })
    };
    let page = Memo::new(move |_| paged.with(|paged| paged.page.clone()));
    let finding_paging = Memo::new(move |_| paged.with(|paged| paged.findings.clone()));
    let run_paging = Memo::new(move |_| paged.with(|paged| paged.runs.clone()));
    let chips = Signal::from(Memo::new(move |_| page.with(|page| page.chips.clone())));
    let desk = Desk::new(context, key.clone(), chips);
    provide_context(desk);
    provide_context(Pasted(paste.clone()));
    provide_context(Answers(StoredValue::new(answers)));

    let card = Memo::new(move |_| page.with(|page| page.card.clone()));
    // One that has an answer takes more of them until it is closed.
    let open = Memo::new(move |_| {
        page.with(|page| page.card.open.iter().chain(&page.answered).cloned().collect::<Vec<_>>())
    });
    // A memo: the runner must not be made anew, and lose what is typed, whenever something about the stream changes.
    let door =
        Memo::new(move |_| desk.me.with(|me| card.with(|card| Door::of(me, card))).sentence());
    let question = Memo::new(move |_| {
        query.with(|query| query.get("q")).and_then(|id| id.parse::<QuestionId>().ok())
    });
    let source = source_name
        .and_then(|name| desk.source(&name))
        .map(|first| Memo::new(move |_| desk.source(&first.name).unwrap_or_else(|| first.clone())));
    let name = card.with_untracked(|card| card.name.clone());
    // The streams in the head are those of the time on screen.
    let absent = Signal::derive(move || {
        context.streams.with(|streams| streams.iter().all(|(other, _)| *other != key))
    });
    view! {
        <NotYet what=format!("The stream {name}") absent/>
        <main id="main" class="bench" tabindex="-1">
            <h2 class="vh">"Stream: " {name}</h2>
            <section aria-labelledby="h-q">
                <Questions page at_hand=question/>
                <Owner card page=context/>
                {source.map(|source| view! { <Source source/> })}
                <UploadToken/>
            </section>
            <section aria-labelledby="h-run">
                {asked_view(question, page, desk)}
                {move || match (door.get(), source) {
                        (None, Some(source)) => runner(context, source, page, question, query, paste.as_ref()),
                        (None, None) => view! {
                            <p class="hold warn">
                                "The source of this stream is not configured on this server, so it can't be asked from here. Ask whoever runs the server to add it."
                            </p>
                        }
                        .into_any(),
                        (Some(sentence), _) => view! { <p class="hold flat">{sentence}</p> }.into_any(),
                }}
                <Show when=move || !desk.reads_only.get()>
                    <MaterialForms question opened=source.is_none()/>
                </Show>
                <For each=move || page.with(|page| newest(&page.tries)) key=|key| *key let(key)>
                    {chain_cell(key, page, open)}
                </For>
                <Tries chains=Signal::derive(move || page.with(|page| page.tries.clone()))/>
                <Pager paging=run_paging items="runs" anchor="h-tries"/>
            </section>
            <section class="file" aria-labelledby="h-file">
                <Findings
                    findings=Signal::derive(move || page.with(|page| page.findings.clone()))
                    total=Signal::derive(move || finding_paging.read().total)
                />
                <Pager paging=finding_paging items="findings" anchor="h-file"/>
            </section>
        </main>
    }
    .into_any()
}

/// The question at hand, above the runner.
fn asked_view(
    question: Memo<Option<QuestionId>>,
    page: Memo<StreamPage>,
    desk: Desk,
) -> impl IntoView {
    let row = move || {
        let id = question.get()?;
        page.with(|page| {
            page.card
                .open
                .iter()
                .chain(&page.answered)
                .chain(&page.closed)
                .find(|row| row.id == id)
                .cloned()
        })
    };
    move || {
        match row() {
        Some(row) => view! {
            <p class="meta">{format!("{} asked by {}, {}", row.id, row.asked.by.name, row.asked.at.short())}</p>
            <h3 class="asked" id="h-run">
                <InlineProse text=row.text chips=desk.chips/>
            </h3>
        }
        .into_any(),
        None => view! { <h3 class="colhead" id="h-run">"Runs"</h3> }.into_any(),
    }
    }
}

/// The runner with the fields of the address, of the pasted text, or of an empty form.
fn runner(
    context: PageContext,
    source: Memo<api::records::SourceCard>,
    page: Memo<StreamPage>,
    question: Memo<Option<QuestionId>>,
    query: Memo<ParamsMap>,
    paste: Option<&ParsedPaste>,
) -> AnyView {
    let kind = source.with_untracked(|source| source.kind);
    let pasted = paste
        .and_then(query_in)
        .filter(|found| source.with_untracked(|source| is_for(*found, source)));
    let mut fields = pasted
        .map_or_else(|| query.with_untracked(Fields::of_address), |(query, _)| Fields::of(query));
    let windows = Signal::derive(move || {
        let incident = context.header.with(|header| {
            header.onset.map(|onset| (onset, header.closed.as_ref().map(|(by, _)| by.at)))
        });
        let asked = question.get().and_then(|id| {
            page.with(|page| {
                page.card.open.iter().find(|row| row.id == id).and_then(|row| row.window)
            })
        });
        NamedWindows { incident, question: asked }
    });
    // A question is about its own window, else about the incident.
    if question.get_untracked().is_some() && fields.from.is_empty() && fields.to.is_empty() {
        let NamedWindows { incident, question } = windows.get_untracked();
        let incident = incident.map(|(start, end)| {
            (moment_text(start), end.map_or_else(|| "now".to_owned(), moment_text))
        });
        let window = question
            .map(|window| (moment_text(window.start), moment_text(window.end)))
            .or(incident);
        (fields.from, fields.to) = window.unwrap_or_default();
    }
    let draft = Draft::new(fields.settled(kind));
    let navigate = use_navigate();
    let on_sent = Callback::new(move |fields: Fields| {
        let options =
            NavigateOptions { replace: true, scroll: false, ..NavigateOptions::default() };
        navigate(&fields.address(question.get_untracked()), options);
    });
    view! { <Runner source draft question windows on_sent/> }.into_any()
}

/// What keeps a cell's place in the list: its evidence, or the time of a try that was not sent.
type CellKey = (Option<EvidenceId>, i64);

fn key_of(chain: &Chain) -> CellKey {
    (chain.latest.id, chain.latest.id.map_or(chain.latest.by.at.0, |_| 0))
}

fn newest(chains: &[Chain]) -> Vec<CellKey> {
    chains.iter().take(CELLS).map(key_of).collect()
}

fn chain_cell(
    key: CellKey,
    page: Memo<StreamPage>,
    open: Memo<Vec<ledger::view::question::QuestionRow>>,
) -> Option<AnyView> {
    let find =
        move || page.with(|page| page.tries.iter().find(|chain| key_of(chain) == key).cloned());
    // A chain that grew has another newest try, and so another cell; this one shows the last it knew until it goes.
    let first = untrack(find)?;
    let chain = Memo::new(move |before: Option<&Chain>| {
        find().or_else(|| before.cloned()).unwrap_or_else(|| first.clone())
    });
    Some(view! { <Cell chain open/> }.into_any())
}
