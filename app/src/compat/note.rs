//! Released paths of the `note` module.

pub mod panels {
    pub mod note {
        pub use crate::features::note::list::{
            FallenBeside, FallenBesideProps, MarkedBeside, MarkedBesideProps, Note, NoteProps,
            may_write,
        };
    }
    pub mod paragraph {
        pub use crate::features::note::paragraph::{
            EditParagraph, EditParagraphProps, InConflict, InConflictProps,
        };
    }
}
