//! Released paths of the `questions` module.

pub mod panels {
    pub mod questions {
        pub use crate::features::questions::list::{Questions, QuestionsProps, end_words};
    }
    pub mod question_forms {
        pub use crate::features::questions::forms::{QuestionForms, QuestionFormsProps};
    }
    pub mod question_row {
        pub use crate::features::questions::row::{QuestionLine, QuestionLineProps};
    }
}
