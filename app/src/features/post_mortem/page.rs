//! The post-mortem: the document as it would be exported now, and what is open in it.

use crate::api::read;
use crate::features::post_mortem::editor::{Aliases, FollowUps, Parts, Versions, profile_word};
use crate::glue;
use crate::layout::frame::{PageContext, Tab, in_frame, use_slug};
use crate::live::live_view;
use crate::ui::asof::fetched_time;
use crate::ui::chip::Chip;
use crate::ui::prose::{InlineProse, Prose};
use ledger::event::{Profile, Role};
use ledger::id::Slug;
use ledger::post_mortem::{Block, Document, Lint, OPEN_POINTS, Place, Section};
use ledger::view::chip::Chips;
use ledger::view::post_mortem::PostMortemPage;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos_router::hooks::use_query_map;

/// The page.
#[component]
pub fn PostMortemPageView() -> impl IntoView {
    let slug = use_slug();
    let query = use_query_map();
    let profile = Memo::new(move |_| match query.with(|query| query.get("for")).as_deref() {
        Some("management") => Profile::Management,
        Some("customer") => Profile::Customer,
        _ => Profile::Internal,
    });
    let page = Resource::new_serde_wb(
        move || (slug.get(), profile.get()),
        move |(slug, profile)| read::post_mortem(slug, profile, fetched_time(query)),
    );
    in_frame(page, || Tab::PostMortem, post_mortem)
}

fn post_mortem(context: PageContext, first: PostMortemPage) -> AnyView {
    let me = context.me();
    let profile = first.profile;
    let page = live_view(first, move |room| {
        ledger::view::post_mortem::post_mortem_page(&room.state, &room.names, &me, profile)
    });
    let chips = Signal::from(Memo::new(move |_| page.with(|page| page.chips.clone())));
    let writes = Memo::new(move |_| {
        context.header.with(|header| !header.read_only && header.me.role != Some(Role::Reader))
    });
    let slug = context.slug();
    let own = format!("/i/{slug}/post-mortem");
    let file = |ending: &str| format!("{own}.{ending}?profile={}", profile_word(profile));
    let (markdown, archive, html, bundle) =
        (file("md"), file("tar"), file("html"), format!("{own}.json"));
    let profiles = [Profile::Internal, Profile::Management, Profile::Customer].map(|other| {
        let word = profile_word(other);
        view! { <a href=format!("{own}?for={word}") aria-current=(other == profile).then_some("true")>{word}</a> }
    });
    let (copied, set_copied) = signal(None::<bool>);
    let copy =
        move |_| glue::copy_rich("post-mortem-text", move |worked| set_copied.set(Some(worked)));
    view! {
        <main id="main" class="page pm" tabindex="-1">
            <article class="pm-doc" id="post-mortem-text">
                {move || page.with(|page| document_view(&page.document, chips))}
                {move || page.with(appendix_view)}
            </article>
            <aside class="pm-side" aria-label="Before export">
                <section class="side-sec" aria-labelledby="h-for">
                    <h2 class="colhead" id="h-for">"For whom"</h2>
                    <p class="seg" role="group" aria-label="For whom">{profiles.collect_view()}</p>
                </section>
                <section class="side-sec" aria-labelledby="h-lint">
                    <h2 class="colhead" id="h-lint">
                        <span>"Before export"</span>
                        <span class="meta">{move || page.with(|page| page.document.lint.len())}</span>
                    </h2>
                    {move || page.with(|page| lint_view(&page.document.lint, &slug, chips))}
                </section>
                <section class="side-sec" aria-labelledby="h-export">
                    <h2 class="colhead" id="h-export">"Export"</h2>
                    <ul class="pm-files">
                        <li><a href=html download="" rel="external">"HTML file"</a> " " <span class="meta">"opens offline, prints to A4"</span></li>
                        <li><a href=markdown download="" rel="external">"Markdown"</a></li>
                        <li><a href=archive download="" rel="external">"Markdown with charts"</a> " " <span class="meta">"tar, SVG files beside the text"</span></li>
                        <li><a href=bundle download="" rel="external">"JSON bundle"</a> " " <span class="meta">"ledger, bodies and hashes, for all readers the same"</span></li>
                    </ul>
                    <p class="tools">
                        <button type="button" on:click=copy>"Copy as rich text"</button>
                        <span class="meta" role="status">
                            {move || copied.get().map(|worked| if worked { "Copied." } else { "This browser did not let it be copied." })}
                        </span>
                    </p>
                </section>
                <section class="side-sec" aria-labelledby="h-follow">
                    <h2 class="colhead" id="h-follow">"Follow-ups"</h2>
                    <FollowUps page chips writes/>
                </section>
                <Show when=move || writes.get()>
                    <section class="side-sec" aria-labelledby="h-parts">
                        <h2 class="colhead" id="h-parts">"Written by hand"</h2>
                        <Parts page/>
                    </section>
                </Show>
                <section class="side-sec" aria-labelledby="h-versions">
                    <h2 class="colhead" id="h-versions">"Versions"</h2>
                    <Versions page writes/>
                </section>
                <section class="side-sec" aria-labelledby="h-aliases">
                    <h2 class="colhead" id="h-aliases">"Names outside"</h2>
                    <Aliases page/>
                </section>
            </aside>
        </main>
    }
    .into_any()
}

/// Previews the appendix, which only the internal export has.
fn appendix_view(page: &PostMortemPage) -> Option<AnyView> {
    (page.profile == Profile::Internal && !page.document.lint.is_empty()).then(|| {
        let points = page
            .document
            .lint
            .iter()
            .map(|point| view! { <li>{point.message()}</li> })
            .collect_view();
        view! { <section><h3>{OPEN_POINTS}</h3><ul>{points}</ul></section> }.into_any()
    })
}

/// The open points, each with what to open to mend it.
fn lint_view(lint: &[Lint], slug: &Slug, chips: Signal<Chips>) -> AnyView {
    if lint.is_empty() {
        return view! { <p class="meta">"Nothing is open: every number is cited, and what is claimed stands."</p> }.into_any();
    }
    let rows = lint
        .iter()
        .map(|point| {
            let words = point.message();
            match (point.target(), mended_at(point, slug)) {
                (Some(id), _) => {
                    let rest = words.strip_prefix(&id.to_string()).unwrap_or(&words).to_owned();
                    view! { <li><Chip id chips/> {rest}</li> }.into_any()
                }
                (None, Some(address)) => {
                    view! { <li><a href=address rel="external">{words}</a></li> }.into_any()
                }
                (None, None) => view! { <li>{words}</li> }.into_any(),
            }
        })
        .collect_view();
    view! { <ul class="pm-lint">{rows}</ul> }.into_any()
}

/// Where a text without an id is written: the war room, or the form of a part further down.
fn mended_at(point: &Lint, slug: &Slug) -> Option<String> {
    if let Lint::NoMoment(_) = point {
        return Some(format!("/i/{slug}/timeline#h-turns"));
    }
    let (Lint::UncitedNumber { place, .. }
    | Lint::RelativeTime { place, .. }
    | Lint::TextRestsOnFallen(place)) = point
    else {
        return None;
    };
    match place {
        Place::Impact => Some(format!("/i/{slug}#h-impact")),
        Place::Stand => Some(format!("/i/{slug}#h-stand")),
        Place::Part(part) => Some(format!("#part-{}", part.anchor())),
        Place::Thing(_) => None,
    }
}

/// A document, block by block.
pub fn document_view(document: &Document, chips: Signal<Chips>) -> AnyView {
    let facts = document
        .facts
        .iter()
        .map(|(name, value)| view! { <div><dt>{name.clone()}</dt> <dd>{value.clone()}</dd></div> })
        .collect_view();
    let sections =
        document.sections.iter().map(|section| section_view(section, chips)).collect_view();
    view! {
        <h2 class="pm-title">{document.title.clone()}</h2>
        <dl class="pm-facts">{facts}</dl>
        {sections}
        <p class="meta">{format!("A projection of {} events.", document.seq)}</p>
    }
    .into_any()
}

fn section_view(section: &Section, chips: Signal<Chips>) -> AnyView {
    let id = format!("pm-{}", section.anchor);
    let blocks = section
        .blocks
        .iter()
        .map(|block| block_view(&section.heading, block, chips))
        .collect_view();
    view! {
        <section aria-labelledby=id.clone()>
            <h3 id=id.clone()>{section.heading.clone()}</h3>
            {blocks}
        </section>
    }
    .into_any()
}

fn block_view(heading: &str, block: &Block, chips: Signal<Chips>) -> AnyView {
    match block {
        Block::Heading(words) => view! { <h4>{words.clone()}</h4> }.into_any(),
        Block::Prose(text) => view! { <Prose text=text.clone() chips/> }.into_any(),
        Block::Drawing { svg, caption } => view! {
            <figure class="fig">
                <div class="scroll timeline" tabindex="0" role="group" aria-label="Timeline, scrolls sideways on a small screen" inner_html=svg.clone()></div>
                <figcaption><InlineProse text=caption.clone() chips/></figcaption>
            </figure>
        }
        .into_any(),
        // A picture: drawn anew with every event of the room, a live chart would flicker.
        Block::Chart { of, caption } => {
            let address = use_context::<Slug>().map(|slug| format!("/i/{slug}/{of}/chart.svg"));
            // Lines and tables of many columns have no chart; the caption stands alone then.
            let hide = |event: leptos::ev::ErrorEvent| {
                if let Some(image) = event.target().and_then(|target| target.dyn_into::<leptos::web_sys::HtmlElement>().ok()) {
                    image.set_hidden(true);
                }
            };
            view! {
                <figure class="fig">
                    <img src=address alt=caption.0.clone() width="900" height="280" loading="lazy" on:error=hide/>
                    <figcaption><InlineProse text=caption.clone() chips/></figcaption>
                </figure>
            }
            .into_any()
        }
        Block::Table { columns, rows } => {
            let head = columns.iter().map(|column| view! { <th scope="col">{column.clone()}</th> }).collect_view();
            let rows = rows
                .iter()
                .map(|row| {
                    let cells = row.iter().map(|cell| view! { <td><InlineProse text=cell.clone() chips/></td> }).collect_view();
                    view! { <tr>{cells}</tr> }
                })
                .collect_view();
            view! {
                <div class="scroll" tabindex="0" role="group" aria-label=format!("{heading}, scroll sideways on a small screen")>
                    <table>
                        <caption class="vh">{heading.to_owned()}</caption>
                        <thead><tr>{head}</tr></thead>
                        <tbody>{rows}</tbody>
                    </table>
                </div>
            }
            .into_any()
        }
    }
}
