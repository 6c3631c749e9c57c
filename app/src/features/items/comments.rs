//! The comments on an item.

use crate::api::document::Comment;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::item::context::scope_form_name;
use crate::ui::list::CollectView;
use crate::ui::prose::Prose;
use crate::ui::reactive::Show;
use crate::ui::submission::Submission;
use crate::ui::time::short_time;
use ledger::id::AnyId;
use leptos::prelude::*;
use views::chip::Chips;
use views::note::CommentView;

#[component]
pub(crate) fn CommentThread(
    id: AnyId,
    #[prop(into)] comments: Signal<Vec<CommentView>>,
    #[prop(into)] chips: Signal<Chips>,
    #[prop(into)] can_write: Signal<bool>,
) -> impl IntoView {
    let action = Submission::to::<Comment>();
    let render = move |CommentView { by, text }| {
        view! {
            <div>
                <p><b>{by.by.name}</b> " " <span class="meta">{short_time(by.at)}</span></p>
                <Prose text chips/>
            </div>
        }
    };
    view! {
        <section class="stack comments" aria-label="Comments">
            {move || comments.get().into_iter().map(render).collect_view()}
            <Show when=move || can_write.get()>
                <CommandForm action name=scope_form_name("comment", id) answers_here=true>
                    {hidden("on", id)}
                    <div class="cluster">
                        <textarea
                            class="input grow"
                            name="text"
                            rows="1"
                            required
                            aria-label="Add a comment"
                            placeholder="Add a comment…"
                        ></textarea>
                        <button class="button">"Comment"</button>
                    </div>
                </CommandForm>
            </Show>
        </section>
    }
}
