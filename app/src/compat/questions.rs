//! Released paths of the `questions` module.

pub mod panels {
    pub mod questions {
        pub use crate::compat::questions::wrappers::{Questions, QuestionsProps};
        pub use crate::features::questions::row::resolution_label as end_words;
    }
    pub mod question_forms {
        pub use crate::features::questions::forms::{QuestionForms, QuestionFormsProps};
    }
    pub mod question_row {
        pub use crate::compat::questions::wrappers::{QuestionLine, QuestionLineProps};
    }
}

mod wrappers {
    use crate::features::questions::list::{QuestionList, mark_as_seen};
    use crate::features::questions::row::render_question;
    use crate::ui::page::PageContext;
    use ledger::id::QuestionId;
    use ledger::view::chip::Chips;
    use ledger::view::question::QuestionRow;
    use ledger::view::stream::StreamPage;
    use leptos::prelude::*;

    #[component]
    pub fn Questions(
        #[prop(into)] page: Signal<StreamPage>,
        #[prop(into)] at_hand: Signal<Option<QuestionId>>,
    ) -> impl IntoView {
        let rows = Signal::derive(move || {
            let page = page.get();
            [page.card.open, page.answered, page.closed].concat()
        });
        let chips = Signal::derive(move || page.get().chips);
        use_context::<PageContext>().map(|page| {
            mark_as_seen(page, rows);
            view! { <QuestionList page rows selected=at_hand chips limit=usize::MAX/> }
        })
    }

    #[component]
    pub fn QuestionLine(row: QuestionRow, chips: Signal<Chips>) -> impl IntoView {
        render_question(use_context(), row, chips, false)
    }
}
