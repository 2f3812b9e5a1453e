spec AsLemma extends counter

replace lemma Small
    count < 4

instance one
